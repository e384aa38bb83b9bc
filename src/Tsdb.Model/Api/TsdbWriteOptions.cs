namespace Tsdb;

/// <summary>Where and how <c>WriteRecordsAsync</c> and <c>WriteRow</c> write.</summary>
public sealed class TsdbWriteOptions
{
    /// <summary>The database; null for the default one.</summary>
    public string? Database { get; init; }

    /// <summary>The measurement; null for that of the record type. Dictionaries need one.</summary>
    public string? Measurement { get; init; }

    /// <summary>The keys of a dictionary or JSON object that are tags. The key <c>time</c> is the time, and all others are fields.</summary>
    public IReadOnlyCollection<string> Tags { get; init => field = value ?? throw new ArgumentNullException(nameof(value)); } = [];

    /// <summary>
    /// What happens to records that would overwrite each other. If it is not set, the type's <see cref="TsdbDuplicatesAttribute"/> decides, and otherwise
    /// they are rejected.
    /// </summary>
    public TsdbDuplicates Duplicates
    {
        get => ChosenDuplicates ?? TsdbDuplicates.Reject;
        init => ChosenDuplicates = value;
    }

    internal TsdbDuplicates? ChosenDuplicates { get; private init; }
}
