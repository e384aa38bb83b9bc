namespace Tsdb;

/// <summary>What happens to a record with the measurement, tags and time of an earlier one.</summary>
/// <remarks>
/// A record is compared with at least the last 100,000 of its client or open database, and 1,000,000 of its call. It is not compared with stored data.
/// </remarks>
public enum TsdbDuplicates
{
    /// <summary>The call ends at that record with a <see cref="TsdbRecordException"/>. A record that only repeats one of an earlier call is accepted.</summary>
    Reject,

    /// <summary>It gets the next free nanosecond, even if its fields are equal. Only a call that failed can be repeated without adding rows.</summary>
    Keep,

    /// <summary>Its fields replace those of the earlier record.</summary>
    Overwrite,
}
