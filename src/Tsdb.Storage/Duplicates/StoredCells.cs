using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Duplicates;

/// <summary>The two sources of a tenant's values.</summary>
internal readonly record struct ValueSources(ISeriesSource Floats, ISeriesSource Typed);

/// <summary>What a column has at one time. A wide integer has both parts, and so has a string that was written over a number.</summary>
internal struct ColumnValue
{
    public ulong? Number;

    /// <summary>A hash of a string, an exact integer or a histogram.</summary>
    public ulong? Other;

    /// <summary>A hash of the row of this batch that has written or repeated it; 0 for none.</summary>
    public ulong User;

    public readonly bool Includes(in ColumnValue part) => (part.Number is null || part.Number == Number) && (part.Other is null || part.Other == Other);

    /// <summary>Returns its part of the hash of a row, which is the sum of these.</summary>
    public readonly ulong HashIn(int column) => EqualRows.Mix(EqualRows.Mix((ulong)column + 1, Number ?? 1), Other ?? 0);
}

/// <summary>The stored values at the times of a batch's rows, and under <c>keep</c> also just after them. Not thread-safe.</summary>
/// <param name="keys">The columns of the rows. Reading adds the other columns of their tag sets.</param>
/// <param name="reachNs">How far after each time they are read.</param>
internal sealed class StoredCells(RowKeys keys, long reachNs)
{
    private readonly Dictionary<Place, ColumnValue> _values = new(keys.CellCount);
    private long[] _timesNs = [];
    private double[] _floats = [];

    public long ReachNs => reachNs;

    /// <summary>Adds the values of some sources, in place of those that were read before.</summary>
    /// <exception cref="Model.Errors.UnavailableException">A storage tier or a shard group is unavailable.</exception>
    public void Read(ValueSources sources)
    {
        foreach (KeyedTable table in keys.Tables)
        {
            long reach = table.Keeps ? reachNs : 0;
            var range = new TimeRange(
                table.TagSets.Values.Min(set => set.TimesNs[0]), Timestamps.AddSaturating(table.TagSets.Values.Max(set => set.TimesNs[^1]), reach));
            LabelMatcher[] matchers = table.Matchers();
            Read(sources.Floats, table, Selection(matchers, range), reach);
            if (table.HasTypedValues)
            {
                Read(sources.Typed, table, Selection(matchers, range), reach);
            }
        }
    }

    /// <summary>Returns a selection that skips corrupt samples, since a write must not wait for their repair.</summary>
    public static SeriesSelection Selection(LabelMatcher[] matchers, TimeRange range) =>
        new(matchers, range) { AsWritten = true, Notes = new ReadingNotes { OnCorruption = CorruptionHandling.Skip } };

    /// <summary>Returns a null reference if the column has no value there.</summary>
    public ref ColumnValue Find(int column, long timeNs) => ref CollectionsMarshal.GetValueRefOrNullRef(_values, new Place(column, timeNs));

    public ref ColumnValue FindOrAdd(int column, long timeNs) => ref CollectionsMarshal.GetValueRefOrAddDefault(_values, new Place(column, timeNs), out _);

    public bool HasRow(TagSet set, long timeNs)
    {
        foreach (int column in CollectionsMarshal.AsSpan(set.Columns))
        {
            if (!Unsafe.IsNullRef(ref Find(column, timeNs)))
            {
                return true;
            }
        }

        return false;
    }

    public ulong HashOfRow(TagSet set, long timeNs)
    {
        ulong hash = 0;
        foreach (int column in CollectionsMarshal.AsSpan(set.Columns))
        {
            ref ColumnValue there = ref Find(column, timeNs);
            hash += Unsafe.IsNullRef(ref there) ? 0 : there.HashIn(column);
        }

        return hash;
    }

    private void Read(ISeriesSource source, KeyedTable table, SeriesSelection selection, long reach)
    {
        using ISeriesCursor cursor = source.Select(selection, CancellationToken.None);
        while (cursor.MoveNext())
        {
            if (keys.Find(table, cursor.Labels) is not { } column)
            {
                continue;
            }

            ReadOnlySpan<long> timesNs = CollectionsMarshal.AsSpan(keys.TagSetOf(column).TimesNs);
            ReadFloats(cursor.Columns, column, new Windows(timesNs, reach));
            var wanted = new Windows(timesNs, reach);
            for (IHistogramReader? others = cursor.MayHaveHistograms ? cursor.Histograms : null; !wanted.IsOver && others?.MoveNext() == true;)
            {
                if (wanted.Overlap(others.TimestampNs, others.TimestampNs))
                {
                    FindOrAdd(column, others.TimestampNs).Other = EqualRows.HashOf(others.Encoded);
                }
            }
        }
    }

    private void ReadFloats(IColumnReader runs, int column, Windows wanted)
    {
        while (!wanted.IsOver && runs.MoveNext())
        {
            int count = runs.Current.Count;
            Windows ahead = wanted; // the bounds of a run may reach back beyond the one before
            if (!ahead.Overlap(runs.Current.MinTimeNs, runs.Current.MaxTimeNs))
            {
                continue;
            }

            (_timesNs, _floats) = _timesNs.Length < count ? (new long[count], new double[count]) : (_timesNs, _floats);
            runs.Read(_timesNs, _floats);
            for (int i = 0; i < count && !wanted.IsOver; i++)
            {
                if (wanted.Overlap(_timesNs[i], _timesNs[i]))
                {
                    FindOrAdd(column, _timesNs[i]).Number = BitConverter.DoubleToUInt64Bits(_floats[i]);
                }
            }
        }
    }

    private readonly record struct Place(int Column, long TimeNs)
    {
        // The default combines the halves of a time by XOR, so regular times could collide. The values of a row get adjacent buckets.
        public override int GetHashCode() => (int)EqualRows.Mix(0, (ulong)TimeNs) + Column;
    }

    // The ranges that begin at some ascending times, for questions with ascending starts.
    private ref struct Windows(ReadOnlySpan<long> startsNs, long lengthNs)
    {
        private ReadOnlySpan<long> _startsNs = startsNs;

        public readonly bool IsOver => _startsNs.IsEmpty;

        public bool Overlap(long minNs, long maxNs)
        {
            long earliestNs = Timestamps.AddSaturating(minNs, -lengthNs);
            while (!_startsNs.IsEmpty && _startsNs[0] < earliestNs)
            {
                _startsNs = _startsNs[1..];
            }

            return !_startsNs.IsEmpty && _startsNs[0] <= maxNs;
        }
    }
}
