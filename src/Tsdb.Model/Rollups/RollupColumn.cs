namespace Tsdb.Model.Rollups;

/// <summary>What a <see cref="Rollup"/> keeps of its samples. Part of the file formats.</summary>
/// <remarks>The numbers are the order of the names. Times are nanoseconds from the start of the rollup's span.</remarks>
public enum RollupColumn
{
    /// <summary>The sum of the counter's values before each reset.</summary>
    BeforeResets = 0,

    /// <summary>How many samples there are.</summary>
    Count = 1,

    /// <summary>The first value.</summary>
    First = 2,

    /// <summary>When the first sample was.</summary>
    FirstAt = 3,

    /// <summary>The last value.</summary>
    Last = 4,

    /// <summary>When the last sample was.</summary>
    LastAt = 5,

    /// <summary>The largest value; NaN only when all are.</summary>
    Max = 6,

    /// <summary>When the last of the largest was.</summary>
    MaxAt = 7,

    /// <summary>The smallest value; NaN only when all are.</summary>
    Min = 8,

    /// <summary>When the last of the smallest was.</summary>
    MinAt = 9,

    /// <summary>How often a value was lower than the one before.</summary>
    Resets = 10,

    /// <summary>The sum of the values.</summary>
    Sum = 11,

    /// <summary>The compensation term of the sum.</summary>
    SumRest = 12,
}
