namespace Tsdb.Model.Rollups;

/// <summary>The aggregates that a <see cref="Rollup"/> stores. Part of the file formats.</summary>
/// <remarks>Members are numbered in alphabetical order. Times are nanoseconds from the start of the rollup's span.</remarks>
internal enum RollupColumn
{
    /// <summary>The sum of the counter's values before each reset.</summary>
    BeforeResets = 0,

    /// <summary>The number of samples.</summary>
    Count = 1,

    /// <summary>The first value.</summary>
    First = 2,

    /// <summary>The time of the first sample.</summary>
    FirstAt = 3,

    /// <summary>The last value.</summary>
    Last = 4,

    /// <summary>The time of the last sample.</summary>
    LastAt = 5,

    /// <summary>The maximum value; NaN only if all values are NaN.</summary>
    Max = 6,

    /// <summary>The time of the last occurrence of the maximum.</summary>
    MaxAt = 7,

    /// <summary>The minimum value; NaN only if all values are NaN.</summary>
    Min = 8,

    /// <summary>The time of the last occurrence of the minimum.</summary>
    MinAt = 9,

    /// <summary>The number of times that the value decreased.</summary>
    Resets = 10,

    /// <summary>The sum of the values.</summary>
    Sum = 11,

    /// <summary>The compensation term of the sum.</summary>
    SumRest = 12,
}
