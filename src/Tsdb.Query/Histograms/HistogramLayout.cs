namespace Tsdb.Query.Histograms;

/// <summary>Merges buckets so that histograms with different schemas, zero thresholds or custom bounds can be combined.</summary>
internal static class HistogramLayout
{
    /// <summary>Converts two histograms to their finest common bucket layout.</summary>
    /// <param name="left">One histogram.</param>
    /// <param name="right">The other.</param>
    /// <param name="areBoundsJoined">True if custom bounds differed and were reduced to their intersection.</param>
    /// <returns>False if only one has custom bounds, which makes them incompatible.</returns>
    public static bool TryMatch(ref Histogram left, ref Histogram right, out bool areBoundsJoined)
    {
        areBoundsJoined = false;
        if (left.HasLayoutOf(right))
        {
            return true;
        }

        if (left.HasCustomBounds != right.HasCustomBounds)
        {
            return false;
        }

        if (left.HasCustomBounds)
        {
            areBoundsJoined = true;
            double[] bounds = CommonOf(left.Bounds, right.Bounds);
            (left, right) = (WithBounds(left, bounds), WithBounds(right, bounds));
            return true;
        }

        // Widening extends to the end of a populated bucket, so it may overshoot the other threshold.
        while (left.ZeroThreshold < right.ZeroThreshold || left.ZeroThreshold > right.ZeroThreshold)
        {
            if (left.ZeroThreshold < right.ZeroThreshold)
            {
                left = WithZeroUpTo(left, right.ZeroThreshold);
            }
            else
            {
                right = WithZeroUpTo(right, left.ZeroThreshold);
            }
        }

        int schema = Math.Min(left.Schema, right.Schema);
        (left, right) = (WithSchema(left, schema), WithSchema(right, schema));
        return true;
    }

    /// <summary>Converts a histogram to another histogram's layout, which must be equal or coarser.</summary>
    public static Histogram LikeOther(Histogram histogram, Histogram other) => histogram.HasCustomBounds
        ? WithBounds(histogram, other.Bounds)
        : WithSchema(Absorb(histogram, other.ZeroThreshold), other.Schema);

    /// <summary>Reduces the resolution to a coarser schema.</summary>
    public static Histogram WithSchema(Histogram histogram, int schema)
    {
        int levels = Math.Min(histogram.Schema - schema, 31);
        return levels <= 0 ? histogram : histogram with
        {
            Schema = schema,
            Positive = Join(histogram.Positive, index => ((index - 1) >> levels) + 1),
            Negative = Join(histogram.Negative, index => ((index - 1) >> levels) + 1),
        };
    }

    /// <summary>Widens the zero bucket to a threshold, or to the end of the populated bucket that contains the threshold.</summary>
    public static Histogram WithZeroUpTo(Histogram histogram, double threshold)
    {
        double wanted;
        do
        {
            wanted = threshold;
            threshold = EndOfCut(histogram.Negative, histogram.Schema, EndOfCut(histogram.Positive, histogram.Schema, threshold));
        }
        while (threshold > wanted);
        return Absorb(histogram, threshold);
    }

    /// <summary>The intersection of the bounds.</summary>
    public static double[] CommonOf(double[] left, double[] right)
    {
        var common = new List<double>();
        int l = 0;
        int r = 0;
        while (l < left.Length && r < right.Length)
        {
            if (left[l] == right[r])
            {
                common.Add(left[l++]);
                r++;
            }
            else if (left[l] < right[r])
            {
                l++;
            }
            else
            {
                r++;
            }
        }

        return [.. common];
    }

    /// <summary>Merges custom buckets to a subset of their bounds.</summary>
    public static Histogram WithBounds(Histogram histogram, double[] bounds)
    {
        double[] before = histogram.Bounds;
        return histogram with
        {
            Bounds = bounds,
            Positive = Join(histogram.Positive, index =>
            {
                int slot = index < before.Length ? Array.BinarySearch(bounds, before[Math.Max(index, 0)]) : bounds.Length;
                return slot < 0 ? ~slot : slot;
            }),
        };
    }

    private static double EndOfCut(Buckets buckets, int schema, double threshold)
    {
        for (int i = 0; i < buckets.Indexes.Length && BucketBounds.UpperOf(schema, buckets.Indexes[i] - 1) < threshold; i++)
        {
            if (buckets.Counts[i] != 0)
            {
                threshold = Math.Max(threshold, BucketBounds.UpperOf(schema, buckets.Indexes[i]));
            }
        }

        return threshold;
    }

    // Buckets that start below the threshold are merged into the zero bucket.
    private static Histogram Absorb(Histogram histogram, double threshold)
    {
        if (!(histogram.ZeroThreshold < threshold))
        {
            return histogram;
        }

        double zeroCount = histogram.ZeroCount;
        return histogram with
        {
            Positive = TakeBelow(histogram.Positive, histogram.Schema, threshold, ref zeroCount),
            Negative = TakeBelow(histogram.Negative, histogram.Schema, threshold, ref zeroCount),
            ZeroCount = zeroCount,
            ZeroThreshold = threshold,
        };
    }

    private static Buckets TakeBelow(Buckets buckets, int schema, double threshold, ref double taken)
    {
        int first = 0;
        while (first < buckets.Indexes.Length && BucketBounds.UpperOf(schema, buckets.Indexes[first] - 1) < threshold)
        {
            taken += buckets.Counts[first++];
        }

        return first == 0 ? buckets : new Buckets(buckets.Indexes[first..], buckets.Counts[first..]);
    }

    private static Buckets Join(Buckets buckets, Func<int, int> indexOf)
    {
        int[] indexes = new int[buckets.Indexes.Length];
        double[] counts = new double[indexes.Length];
        int last = -1;
        for (int i = 0; i < indexes.Length; i++)
        {
            int index = indexOf(buckets.Indexes[i]);
            if (last < 0 || indexes[last] != index)
            {
                indexes[++last] = index;
            }

            counts[last] += buckets.Counts[i];
        }

        return new Buckets(indexes[..(last + 1)], counts[..(last + 1)]);
    }
}
