using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Packing;

/// <summary>The rows of a pack.</summary>
internal sealed class PackedRows(Pack pack, IPackStore store) : RowSource
{
    /// <summary>The fields that a new pack takes from this one; null for all. The others count as empty.</summary>
    public RowField[]? Wanted { private get; init; }

    public override TagSets TagSets => pack.TagSets;

    public override RowField[] Fields { get; } = Array.ConvertAll(pack.Columns, column => column.Field);

    public override TimeRange Range => pack.Range;

    public override int GroupCount => pack.GroupCount;

    public override long CountSamples(int column) => Wanted?.Contains(Fields[column]) == false ? 0 : pack.Columns[column].SampleCount;

    public override GroupEntry GroupAt(int group) => pack.GroupAt(group);

    public override FrameEntry? Describe(int group, int column) => store.IsMasked ? null : pack.FrameAt(group, column);

    public override void Confirm() => store.Confirm();

    public override GroupReader OpenReader(TimeRange range) => new Reader(pack, store);

    private sealed class Reader(Pack pack, IPackStore store) : GroupReader
    {
        private readonly (int Group, RowColumn? Values)[] _columns = new (int, RowColumn?)[pack.Columns.Length];
        private (int Group, int[] Rows) _starts = (-1, []);
        private (int Group, long[] Rows) _timesNs = (-1, []);
        private int _group = -1;
        private GroupEntry _entry;

        public override ReadOnlySpan<int> Starts
        {
            get
            {
                if (_starts.Group != _group)
                {
                    int[] starts = _starts.Rows.Length > 0 ? _starts.Rows : GC.AllocateUninitializedArray<int>(GroupEntry.MaxRows + 1);
                    pack.ReadStarts(_entry, starts);
                    store.Confirm();
                    _starts = (_group, starts);
                }

                return _starts.Rows.AsSpan(0, _entry.TagSetCount + 1);
            }
        }

        public override ReadOnlySpan<long> TimesNs
        {
            get
            {
                if (_timesNs.Group != _group)
                {
                    long[] timesNs = _timesNs.Rows.Length > 0 ? _timesNs.Rows : GC.AllocateUninitializedArray<long>(GroupEntry.MaxRows);
                    pack.ReadTimes(_entry, timesNs);
                    store.Confirm();
                    _timesNs = (_group, timesNs);
                }

                return _timesNs.Rows.AsSpan(0, _entry.RowCount);
            }
        }

        public override int MoveTo(int group)
        {
            (_group, _entry) = (group, pack.GroupAt(group));
            return _entry.RowCount;
        }

        public override RowColumn Read(int column)
        {
            if (_columns[column] is (int group, { } known) && group == _group)
            {
                return known;
            }

            RowColumn values = _columns[column].Values ?? new RowColumn();
            FrameEntry frame = pack.FrameAt(_group, column);
            values.Reset(_entry.RowCount);
            if (frame.Count > 0 && store.TryDecode(_group, column, values))
            {
                pack.ReadPresence(frame, values.IsPresent);
                Spread(values, frame.Count);
                Hide(column, values);
            }

            store.Confirm();
            _columns[column] = (_group, values);
            return values;
        }

        // Moves the leading values to the rows that have one.
        private static void Spread(RowColumn values, int count)
        {
            Span<long> bits = values.Bits;
            ReadOnlySpan<byte> isPresent = MemoryMarshal.AsBytes(values.IsPresent);
            for (int row = bits.Length - 1; row >= count; row--)
            {
                count -= isPresent[row];
                bits[row] = bits[count] & -(long)isPresent[row]; // a branch would be unpredictable
            }
        }

        private void Hide(int column, RowColumn values)
        {
            if (!store.IsMasked)
            {
                return;
            }

            for (int i = 0; i < _entry.TagSetCount; i++)
            {
                int series = pack.Columns[column].SeriesOf(_entry.FirstTagSet + i);
                if (series >= 0 && store.HiddenOf(column, series) is { } hidden)
                {
                    Hide(hidden, Starts[i], Starts[i + 1], values);
                }
            }
        }

        private void Hide(HiddenTimes hidden, int start, int end, RowColumn values)
        {
            for (int row = start; row < end; row++)
            {
                if (hidden.Contains(TimesNs[row]))
                {
                    (values.IsPresent[row], values.Bits[row]) = (false, 0);
                }
            }
        }
    }
}
