using System.Numerics;
using System.Runtime.InteropServices;

namespace Tsdb.Query.Histograms;

/// <summary>The buckets on one side of zero: ascending indexes and their counts. Immutable; consecutive samples usually share the index array.</summary>
/// <param name="Indexes">The bucket indexes in the schema.</param>
/// <param name="Counts">The corresponding counts; 0 is allowed.</param>
internal readonly record struct Buckets(int[] Indexes, double[] Counts)
{
    /// <summary>No buckets.</summary>
    public static readonly Buckets None = new([], []);

    /// <summary>True when any bucket has observations.</summary>
    public bool IsPopulated => Counts.AsSpan().ContainsAnyExcept(0);

    /// <summary>Returns true if both have the same buckets, populated or not.</summary>
    public bool HasIndexesOf(Buckets other) => ReferenceEquals(Indexes, other.Indexes) || Indexes.AsSpan().SequenceEqual(other.Indexes);

    /// <summary>Returns true if both have the same counts, ignoring empty buckets.</summary>
    public bool Matches(Buckets other)
    {
        int next = 0;
        for (int i = 0; i < Indexes.Length; i++)
        {
            if (Counts[i] == 0)
            {
                continue;
            }

            next = other.NextPopulated(next);
            if (next == other.Indexes.Length || other.Indexes[next] != Indexes[i] || !other.Counts[next].Equals(Counts[i]))
            {
                return false;
            }

            next++;
        }

        return other.NextPopulated(next) == other.Indexes.Length;
    }

    /// <summary>Returns true if any bucket's count has decreased.</summary>
    public bool HasDecreasedSince(Buckets before)
    {
        if (HasIndexesOf(before))
        {
            return IsAnyLess(Counts, before.Counts);
        }

        int next = 0;
        for (int i = 0; i < before.Indexes.Length; i++)
        {
            while (next < Indexes.Length && Indexes[next] < before.Indexes[i])
            {
                next++;
            }

            double count = next < Indexes.Length && Indexes[next] == before.Indexes[i] ? Counts[next] : 0;
            if (count < before.Counts[i])
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Adds or subtracts other buckets.</summary>
    /// <param name="other">The other side.</param>
    /// <param name="sign">1 or -1.</param>
    public Buckets Plus(Buckets other, double sign)
    {
        if (HasIndexesOf(other))
        {
            double[] counts = new double[Counts.Length];
            for (int i = 0; i < counts.Length; i++)
            {
                counts[i] = Counts[i] + (sign * other.Counts[i]);
            }

            return new Buckets(Indexes, counts);
        }

        int[] indexes = Union(Indexes, other.Indexes);
        double[] sums = new double[indexes.Length];
        AddTo(indexes, sums, 1);
        other.AddTo(indexes, sums, sign);
        return new Buckets(indexes, sums);
    }

    /// <summary>The change since other counts, times a factor.</summary>
    public Buckets ChangeSince(Buckets before, double factor)
    {
        if (Counts.Length == 0 && before.Counts.Length == 0)
        {
            return this;
        }

        double[] counts = new double[Counts.Length];
        int next = HasIndexesOf(before) ? ChangeOfLanes(Counts, before.Counts, factor, counts) : 0;
        for (int i = next; i < counts.Length; i++)
        {
            bool isOld = next < before.Indexes.Length && before.Indexes[next] == Indexes[i];
            double change = isOld ? Counts[i] - before.Counts[next++] : Counts[i];
            counts[i] = change == 0 ? 0 : change * factor;
        }

        // A counter keeps its buckets; a gauge may not.
        return next == before.Indexes.Length ? new Buckets(Indexes, counts) : Plus(before, -1).Times(factor);
    }

    /// <summary>Multiplies each count. Empty buckets stay empty for any factor.</summary>
    public Buckets Times(double factor)
    {
        double[] counts = new double[Counts.Length];
        for (int i = 0; i < counts.Length; i++)
        {
            counts[i] = Counts[i] == 0 ? 0 : Counts[i] * factor;
        }

        return new Buckets(Indexes, counts);
    }

    /// <summary>The union of the indexes.</summary>
    public static int[] Union(int[] left, int[] right)
    {
        int[] union = new int[left.Length + right.Length];
        int count = 0;
        for (int l = 0, r = 0; l < left.Length || r < right.Length;)
        {
            bool isLeft = r == right.Length || (l < left.Length && left[l] <= right[r]);
            int index = isLeft ? left[l++] : right[r++];
            if (isLeft && r < right.Length && right[r] == index)
            {
                r++;
            }

            union[count++] = index;
        }

        return union.AsSpan(0, count).ToArray();
    }

    private static bool IsAnyLess(ReadOnlySpan<double> counts, ReadOnlySpan<double> others)
    {
        ReadOnlySpan<Vector<double>> lanes = MemoryMarshal.Cast<double, Vector<double>>(counts);
        ReadOnlySpan<Vector<double>> otherLanes = MemoryMarshal.Cast<double, Vector<double>>(others);
        Vector<long> areLess = Vector<long>.Zero;
        for (int i = 0; i < lanes.Length; i++)
        {
            areLess |= Vector.LessThan(lanes[i], otherLanes[i]);
        }

        bool isLess = areLess != Vector<long>.Zero;
        for (int i = lanes.Length * Vector<double>.Count; i < counts.Length; i++)
        {
            isLess |= counts[i] < others[i];
        }

        return isLess;
    }

    // Computes the changes for as many counts as fill whole SIMD vectors, and returns that number.
    private static int ChangeOfLanes(ReadOnlySpan<double> counts, ReadOnlySpan<double> before, double factor, Span<double> changes)
    {
        ReadOnlySpan<Vector<double>> lanes = MemoryMarshal.Cast<double, Vector<double>>(counts);
        ReadOnlySpan<Vector<double>> beforeLanes = MemoryMarshal.Cast<double, Vector<double>>(before);
        Span<Vector<double>> changeLanes = MemoryMarshal.Cast<double, Vector<double>>(changes);
        for (int i = 0; i < lanes.Length; i++)
        {
            Vector<double> change = lanes[i] - beforeLanes[i];
            changeLanes[i] = Vector.ConditionalSelect(Vector.Equals(change, Vector<double>.Zero), Vector<double>.Zero, change * factor);
        }

        return lanes.Length * Vector<double>.Count;
    }

    private void AddTo(int[] indexes, double[] sums, double sign)
    {
        for (int i = 0, slot = 0; i < Indexes.Length; i++)
        {
            while (indexes[slot] != Indexes[i])
            {
                slot++;
            }

            sums[slot] += sign * Counts[i];
        }
    }

    private int NextPopulated(int from)
    {
        while (from < Counts.Length && Counts[from] == 0)
        {
            from++;
        }

        return from;
    }
}
