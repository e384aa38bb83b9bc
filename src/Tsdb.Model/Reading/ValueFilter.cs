namespace Tsdb.Model.Reading;

/// <summary>A set of sample values. Immutable.</summary>
/// <param name="Intervals">For floats: closed intervals, ascending and disjoint.</param>
/// <param name="Encoded">For typed values: their exact bytes.</param>
internal sealed record ValueFilter((double Min, double Max)[] Intervals, byte[][] Encoded)
{
    /// <summary>Returns true if it has a value from <paramref name="min"/> to <paramref name="max"/>.</summary>
    public bool Overlaps(double min, double max)
    {
        foreach ((double Min, double Max) interval in Intervals)
        {
            if (min <= interval.Max)
            {
                return max >= interval.Min;
            }
        }

        return false;
    }

    public bool Contains(double value) => Overlaps(value, value);

    public bool Contains(ReadOnlySpan<byte> encoded)
    {
        foreach (byte[] value in Encoded)
        {
            if (encoded.SequenceEqual(value))
            {
                return true;
            }
        }

        return false;
    }
}
