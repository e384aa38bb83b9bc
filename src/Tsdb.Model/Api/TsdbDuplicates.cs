namespace Tsdb;

/// <summary>What happens to a record with the measurement, tags and time of an earlier one of the same call.</summary>
/// <remarks>A record is compared with at least the 1,000,000 before it, but not with other calls or stored data.</remarks>
public enum TsdbDuplicates
{
    /// <summary>The call ends at that record with a <see cref="TsdbRecordException"/>.</summary>
    Reject,

    /// <summary>It gets the next free nanosecond. The same records in the same order get the same times, so a call can be repeated.</summary>
    Keep,

    /// <summary>Its fields replace those of the earlier record.</summary>
    Overwrite,
}
