namespace Tsdb.Model.Samples;

/// <summary>The NaN that marks a series as stale (Prometheus <c>model/value</c>). Every other NaN is an ordinary value.</summary>
public static class StalenessMarker
{
    /// <summary>The marker's bits. Part of the file formats and of remote write.</summary>
    public const ulong Bits = 0x7ff0000000000002;

    /// <summary>The marker as a double. Compare with <see cref="Is"/>, never with <c>==</c>.</summary>
    public static double Value => BitConverter.UInt64BitsToDouble(Bits);

    /// <summary>Returns true if <paramref name="value"/> has exactly the marker's bits.</summary>
    public static bool Is(double value) => BitConverter.DoubleToUInt64Bits(value) == Bits;
}
