using Tsdb.Query.Numerics;

namespace Tsdb.Query.Histograms;

/// <summary>Compensated sums of the buckets on one side of zero. Not thread-safe.</summary>
internal sealed class BucketSums
{
    private int[] _indexes = [];
    private double[] _sums = [];
    private double[] _lost = [];

    /// <summary>The plain sums.</summary>
    public Buckets Sums
    {
        get => new(_indexes, [.. _sums]);
        private set => (_indexes, _sums, _lost) = (value.Indexes, [.. value.Counts], new double[value.Counts.Length]);
    }

    /// <summary>The compensation terms.</summary>
    public Buckets Lost => new(_indexes, [.. _lost]);

    /// <summary>Replaces the sums by ones with another layout.</summary>
    public void Set(Buckets sums, Buckets lost)
    {
        Sums = sums;
        foreach ((int index, double count) in lost.Indexes.Zip(lost.Counts))
        {
            int slot = Array.BinarySearch(_indexes, index);
            if (slot >= 0)
            {
                _lost[slot] = count;
            }
        }
    }

    /// <summary>Adds the counts of some buckets, each times a weight.</summary>
    public void Add(Buckets buckets, double weight)
    {
        if (buckets.Counts.Length == 0)
        {
            return;
        }

        if (_sums.Length == 0)
        {
            Sums = weight == 1 ? buckets : buckets.Times(weight);
        }
        else if (ReferenceEquals(_indexes, buckets.Indexes) || _indexes.AsSpan().SequenceEqual(buckets.Indexes))
        {
            CompensatedSum.Add(_sums, _lost, buckets.Counts, weight);
        }
        else
        {
            AddOthers(buckets, weight);
        }
    }

    /// <summary>The compensated sums, divided by one number and multiplied by another.</summary>
    public Buckets Total(double divisor, double factor)
    {
        double[] totals = new double[_sums.Length];
        for (int i = 0; i < totals.Length; i++)
        {
            totals[i] = new CompensatedSum { Sum = _sums[i], Compensation = _lost[i] }.Total / divisor * factor;
        }

        return new Buckets(_indexes, totals);
    }

    private void AddOthers(Buckets buckets, double weight)
    {
        if (!HasAll(buckets.Indexes))
        {
            int[] union = Buckets.Union(_indexes, buckets.Indexes);
            (double[] sums, double[] lost) = (new double[union.Length], new double[union.Length]);
            for (int i = 0, slot = 0; i < _indexes.Length; i++, slot++)
            {
                while (union[slot] != _indexes[i])
                {
                    slot++;
                }

                (sums[slot], lost[slot]) = (_sums[i], _lost[i]);
            }

            (_indexes, _sums, _lost) = (union, sums, lost);
        }

        for (int i = 0, slot = 0; i < buckets.Indexes.Length; i++, slot++)
        {
            while (_indexes[slot] != buckets.Indexes[i])
            {
                slot++;
            }

            CompensatedSum.Add(ref _sums[slot], ref _lost[slot], buckets.Counts[i] * weight);
        }
    }

    private bool HasAll(int[] indexes)
    {
        int slot = 0;
        foreach (int index in indexes)
        {
            while (slot < _indexes.Length && _indexes[slot] < index)
            {
                slot++;
            }

            if (slot == _indexes.Length || _indexes[slot] != index)
            {
                return false;
            }
        }

        return true;
    }
}
