namespace Tsdb;

/// <summary>What happens to a record with the measurement, tags and time of an earlier one.</summary>
/// <remarks>
/// A record is compared with at least the last 100,000 of its client or open database, and up to 1,000,000 more during a long call. It is not compared with
/// stored data, so a later run of a program replaces a row with the same tags and time.
/// </remarks>
public enum TsdbDuplicates
{
    /// <summary>The call ends at that record with a <see cref="TsdbRecordException"/>.</summary>
    /// <remarks>A record that only repeats one of an earlier call is accepted, and so is a dictionary that only adds fields to another.</remarks>
    Reject,

    /// <summary>It gets the next free nanosecond, even if its fields are equal. Only a call that failed can be repeated without adding rows.</summary>
    Keep,

    /// <summary>Its fields replace those of the earlier record.</summary>
    Overwrite,
}
