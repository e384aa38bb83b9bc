namespace Tsdb;

/// <summary>Where and how <c>WriteRecordsAsync</c> and <c>WriteRow</c> write.</summary>
public sealed class TsdbWriteOptions
{
    /// <summary>The database; null for the default one.</summary>
    public string? Database { get; init; }

    /// <summary>The measurement; null for that of the record type. Dictionaries need one.</summary>
    public string? Measurement { get; init; }

    /// <summary>The keys of a dictionary or JSON object that are tags. All others but the time are fields.</summary>
    public IReadOnlyCollection<string> Tags { get; init => field = value ?? throw new ArgumentNullException(nameof(value)); } = [];

    /// <summary>
    /// The key that has the time in every dictionary or JSON object; empty to give each the time of the write. By default it is <c>time</c>, and a row without
    /// that key gets the time of the write, unless another key looks like its time.
    /// </summary>
    public string? TimeKey { get; init; }

    /// <summary>
    /// What happens to records that would overwrite each other. If it is not set, the type's <see cref="TsdbDuplicatesAttribute"/> decides, then the rule
    /// of the table, and otherwise they are rejected.
    /// </summary>
    public TsdbDuplicates Duplicates
    {
        get => ChosenDuplicates ?? TsdbDuplicates.Reject;
        init => ChosenDuplicates = value;
    }

    internal TsdbDuplicates? ChosenDuplicates { get; private init; }
}
