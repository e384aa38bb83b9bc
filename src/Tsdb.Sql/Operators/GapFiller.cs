using Tsdb.Model.Schema;
using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Operators;

/// <summary>A row of the result of gap filling.</summary>
/// <param name="TimeNs">The start of its bin.</param>
/// <param name="Group">The sorted input rows of its group.</param>
/// <param name="Row">The first of them that is not earlier, or their end.</param>
/// <param name="IsPresent">True if that row has this bin.</param>
internal readonly record struct GapSlot(long TimeNs, RowRange Group, int Row, bool IsPresent);

/// <summary>Fills the gaps of one column. A null is a gap too.</summary>
internal sealed class GapFiller
{
    private readonly Fill _fill;
    private readonly ColumnVector _values;
    private readonly ColumnVector _times;
    private readonly ColumnBuffer _results;
    private readonly int[] _known = []; // the rows with values
    private readonly int[] _knownBefore;

    public GapFiller(Fill fill, ColumnVector values, ColumnVector times, BatchMemory memory)
    {
        _fill = fill;
        _values = values;
        _times = times;
        _results = new ColumnBuffer(memory);
        _knownBefore = NonNull.CountBefore(NonNull.List([values], memory.Reserve(ref _known, values.Count)), values.Count, memory);
    }

    /// <summary>True once <c>locf</c> has left a bin empty, because its group has no earlier value in the time range.</summary>
    public bool LacksPrevious { get; private set; }

    public ColumnVector Fill(ReadOnlySpan<GapSlot> slots)
    {
        _results.Clear();
        foreach (GapSlot slot in slots)
        {
            RowRange known = slot.Group.Within(_knownBefore);
            int next = _knownBefore[slot.Row];
            bool isKnown = slot.IsPresent && !_values.IsNull(slot.Row);
            if (isKnown && _fill.Kind == FillKind.Interpolate)
            {
                _results.Add(FieldValue.From(_values.NumberAt(slot.Row)));
            }
            else if (isKnown)
            {
                Copy(slot.Row);
            }
            else if (_fill.Kind == FillKind.Previous && next > known.Start)
            {
                Copy(_known[next - 1]);
            }
            else if (_fill.Kind == FillKind.Interpolate && next > known.Start && next < known.End)
            {
                _results.Add(Interpolate(_known[next - 1], _known[next], slot.TimeNs));
            }
            else
            {
                LacksPrevious |= _fill.Kind == FillKind.Previous;
                _results.Extend(1, _fill.Kind == FillKind.Zero ? _fill.Column.Type.Storage : FieldType.None)[0] = 0;
            }
        }

        return _results.Values;
    }

    private void Copy(int row) =>
        _results.Extend(1, _values.Type)[0] = _values.Type == FieldType.Text ? _results.Strings.Add(_values.TextAt(row)) : _values.Bits[row];

    private FieldValue Interpolate(int before, int after, long timeNs)
    {
        ulong elapsedNs = (ulong)(timeNs - _times.Bits[before]);
        ulong spanNs = (ulong)(_times.Bits[after] - _times.Bits[before]);
        double from = _values.NumberAt(before);
        return FieldValue.From(from + ((_values.NumberAt(after) - from) * ((double)elapsedNs / spanNs)));
    }
}
