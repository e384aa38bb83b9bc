namespace Tsdb.Codecs.Integers;

/// <summary>How residuals are derived from the integers of a column. Two bits of its header: part of the format, values never change meaning.</summary>
internal enum Transform : byte
{
    /// <summary>The difference from the previous integer, minus the center; for random walks and counters.</summary>
    Delta = 0,

    /// <summary>The integer minus the center; for noise around a level.</summary>
    Level = 1,

    /// <summary>The second difference, with the center as the first difference; for changing rates.</summary>
    DeltaOfDelta = 2,

    /// <summary>The distance from a line through the segment's start whose slope is the center; for timestamps with jitter.</summary>
    Line = 3,
}
