using System.Runtime.InteropServices;

namespace Tsdb.Sql.Aggregates;

/// <summary>The means of two variables, and the sums of products of their deviations (Chan, Golub and LeVeque, 1979). The first argument is y.</summary>
/// <remarks>Means are relative to the first row, which keeps the digits of large values that vary little, such as counters and times.</remarks>
internal struct Moments : ISummary<Moments>
{
    private double _originX;
    private double _originY;
    private double _meanX;
    private double _meanY;

    public long Count { get; private set; }

    public double Sxx { get; private set; }

    public double Syy { get; private set; }

    public double Sxy { get; private set; }

    public readonly double MeanX => _originX + _meanX;

    public readonly double MeanY => _originY + _meanY;

    public readonly double? Slope => Sxx == 0 ? null : Sxy / Sxx;

    public readonly double? Correlation => Sxx == 0 || Syy == 0 ? null : Math.Clamp(Sxy / Math.Sqrt(Sxx) / Math.Sqrt(Syy), -1, 1);

    public static Moments Of(long first, long second) =>
        new() { Count = 1, _originY = BitConverter.Int64BitsToDouble(first), _originX = BitConverter.Int64BitsToDouble(second) };

    public static Moments Of(ReadOnlySpan<long> first, ReadOnlySpan<long> second)
    {
        ReadOnlySpan<double> y = MemoryMarshal.Cast<long, double>(first);
        ReadOnlySpan<double> x = MemoryMarshal.Cast<long, double>(second);
        double meanX = 0, meanY = 0, sxx = 0, syy = 0, sxy = 0;
        for (int i = 0; i < x.Length; i++)
        {
            meanX += x[i] - x[0];
            meanY += y[i] - y[0];
        }

        meanX /= x.Length;
        meanY /= x.Length;
        for (int i = 0; i < x.Length; i++)
        {
            double dx = x[i] - x[0] - meanX;
            double dy = y[i] - y[0] - meanY;
            sxx += dx * dx;
            syy += dy * dy;
            sxy += dx * dy;
        }

        return new() { Count = x.Length, _originX = x[0], _originY = y[0], _meanX = meanX, _meanY = meanY, Sxx = sxx, Syy = syy, Sxy = sxy };
    }

    public void Merge(in Moments other)
    {
        if (Count == 0)
        {
            this = other;
        }
        else if (other.Count > 0)
        {
            double share = (double)other.Count / (Count + other.Count);
            double dx = other._originX - _originX + (other._meanX - _meanX);
            double dy = other._originY - _originY + (other._meanY - _meanY);
            double weight = double.IsFinite(dx) && double.IsFinite(dy) ? Count * share : double.NaN;
            Sxx += other.Sxx + (dx * dx * weight);
            Syy += other.Syy + (dy * dy * weight);
            Sxy += other.Sxy + (dx * dy * weight);
            _meanX += dx * share;
            _meanY += dy * share;
            Count += other.Count;
        }
    }
}
