namespace Tsdb;

/// <summary>What happens to a row with the measurement, tags and time of another.</summary>
/// <remarks>The database compares it with the stored rows of all writers. A row that only adds fields is merged, unless it is kept as a record.</remarks>
public enum TsdbDuplicates
{
    /// <summary>It is rejected if it would change a field. For a record, the error has the code <c>DuplicateRecord</c>.</summary>
    Reject,

    /// <summary>It gets the next free nanosecond. A record always adds a row, even if its fields are equal.</summary>
    Keep,

    /// <summary>Its fields replace those of the other row.</summary>
    Overwrite,
}
