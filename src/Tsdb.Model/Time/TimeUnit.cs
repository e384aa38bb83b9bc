namespace Tsdb.Model.Time;

/// <summary>A timestamp unit. The values are part of the chunk format and must not change.</summary>
internal enum TimeUnit : byte
{
    /// <summary>10⁻⁹ s.</summary>
    Nanoseconds = 0,

    /// <summary>10⁻⁶ s.</summary>
    Microseconds = 1,

    /// <summary>10⁻³ s.</summary>
    Milliseconds = 2,

    /// <summary>One second.</summary>
    Seconds = 3,
}
