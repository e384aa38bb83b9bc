namespace Tsdb;

/// <summary>Where and how <c>WriteRecordsAsync</c> writes.</summary>
public sealed class TsdbWriteOptions
{
    /// <summary>The database; null for the default one.</summary>
    public string? Database { get; init; }

    /// <summary>The measurement; null for that of the record type.</summary>
    public string? Measurement { get; init; }

    /// <summary>What happens to records that would overwrite each other. Default: <see cref="TsdbDuplicates.Reject"/>.</summary>
    public TsdbDuplicates Duplicates { get; init; }
}
