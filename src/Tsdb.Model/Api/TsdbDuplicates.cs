namespace Tsdb;

/// <summary>What happens to a record with the measurement, tags and time of an earlier one.</summary>
/// <remarks>
/// A record is compared with the rows that earlier runs of the program have stored, and with at least the last 100,000 records of its client or open
/// database. Two programs that write at the same time are not compared with each other.
/// </remarks>
public enum TsdbDuplicates
{
    /// <summary>The call ends at that record with a <see cref="TsdbRecordException"/>.</summary>
    /// <remarks>A record that only repeats one of an earlier call is accepted, and so is a dictionary that only adds fields to another.</remarks>
    Reject,

    /// <summary>It gets the next free nanosecond, even if its fields are equal.</summary>
    /// <remarks>The repetition of a call that failed adds no rows, and neither does a later run that writes the same records.</remarks>
    Keep,

    /// <summary>Its fields replace those of the earlier record.</summary>
    Overwrite,
}
