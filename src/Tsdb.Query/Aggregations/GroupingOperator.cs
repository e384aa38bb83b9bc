using System.Numerics;
using System.Runtime.InteropServices;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Aggregations;

/// <summary>An aggregation that produces one series per group. Series are the outer loop and steps the inner one.</summary>
/// <remarks>
/// Dashboards often group by a unique label, as in <c>sum by (instance)</c>. If a single series is its own aggregate, the first series of a group is only
/// stored, and the accumulator is created for the second.
/// </remarks>
internal sealed class GroupingOperator : VectorOperator, IMergeableAggregate
{
    private const int BytesPerGroup = 160; // the group and its accumulator, without columns
    private const int MaxKeptValues = 1 << 20; // caps the memory wasted when groups do get more series; short-lived ones waste little
    private const int DropsNameFlag = 1;
    private const int LoneFlag = 2; // the state is the only series of the group, which is smaller and needs no accumulator on either side

    private readonly VectorOperator _input;
    private readonly LabelProjection _grouping;
    private readonly Func<GroupAccumulator> _newGroup;
    private readonly ScalarValues? _parameter;
    private readonly Action? _checkParameter;
    private readonly LabelTable<Group> _groups;
    private readonly LabelBuffer _key = new();
    private readonly KeptColumns _firsts;
    private long _keptValues;
    private int _next = -1;

    /// <summary>Creates the operator; it owns its input and its parameter, which is checked once, even if there are no series.</summary>
    public GroupingOperator(
        QueryContext context, VectorOperator input, LabelProjection grouping, Func<GroupAccumulator> newGroup, ScalarValues? parameter, Action? checkParameter)
        : base(context, input.Grid)
    {
        _checkParameter = checkParameter;
        _input = input;
        _grouping = grouping;
        _newGroup = newGroup;
        _parameter = parameter;
        _groups = new LabelTable<Group>(context.Budget, BytesPerGroup);
        _firsts = new KeptColumns(context.Budget);
    }

    /// <summary>The input columns that the accumulators hold, if any. Disposed with the operator.</summary>
    public HeldColumns? Held { private get; init; }

    /// <summary>How histograms are handled.</summary>
    public required HistogramUse Histograms { get; init; }

    /// <summary>The result for a single-series group.</summary>
    public required LoneSeries Lone { get; init; }

    /// <summary>The input's position in the query, for annotations.</summary>
    public required string InputPosition { get; init; }

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (_next < 0)
        {
            Accumulate(series);
            _next = 0;
        }

        if (_next == _groups.Count)
        {
            return false;
        }

        Group group = _groups.ValueAt(_next);
        series.Labels.Set(_groups.LabelsAt(_next++));
        series.DropsName = group.DropsName;
        Finish(group, series.Column);
        group.Histograms?.Finish(series.Column, Context.Annotations, InputPosition);
        return true;
    }

    /// <inheritdoc/>
    public int Accumulate(EvaluatedSeries scratch)
    {
        _checkParameter?.Invoke();
        var previous = new LabelBuffer();
        Group? group = null;
        while (_input.MoveNext(scratch))
        {
            if (scratch.Column.Presence.IsEmpty)
            {
                continue;
            }

            // The input has usually omitted the other labels, and the series of a group are often adjacent.
            if (group is null || !scratch.Labels.Span.SequenceEqual(previous.Span))
            {
                previous.Set(scratch.Labels.Span);
                _grouping.Project(previous.Span, _key);
                group = GroupOf(_key.Span);
            }

            group.DropsName |= scratch.DropsName;
            if (scratch.Column.Histograms is not null && Histograms != HistogramUse.Counted)
            {
                HistogramsOf(group).Add(scratch, Context.Annotations, InputPosition);
                scratch.Column.RemoveHistograms();
            }

            Add(scratch.Column, group);
        }

        return _groups.Count;
    }

    /// <inheritdoc/>
    public void WriteState(int index, BinaryWriter writer)
    {
        Group group = _groups.ValueAt(index);
        writer.WriteArray(_groups.LabelsAt(index));
        KeptColumn? lone = Context.SendsLoneSeries ? group.First : null;
        writer.Write((byte)((group.DropsName ? DropsNameFlag : 0) | (lone is null ? 0 : LoneFlag)));
        if (lone is { } only)
        {
            SeriesColumn column = Context.Columns.Rent(Grid.Count);
            only.CopyTo(column);
            writer.WriteColumn(column);
            Context.Columns.Return(column);
        }
        else
        {
            StateOf(group).WriteState(writer);
        }

        writer.Write(group.Histograms is not null);
        group.Histograms?.WriteState(writer);
    }

    /// <inheritdoc/>
    public void MergeState(BinaryReader reader, EvaluatedSeries scratch)
    {
        Group group = GroupOf(reader.ReadArray<byte>());
        byte flags = reader.ReadByte();
        group.DropsName |= (flags & DropsNameFlag) != 0;
        if ((flags & LoneFlag) != 0)
        {
            reader.ReadColumn(scratch.Column);
            Add(scratch.Column, group);
        }
        else
        {
            StateOf(group).MergeState(reader, scratch.Column.Presence);
        }

        if (reader.ReadBoolean())
        {
            HistogramsOf(group).MergeState(reader, Context.Annotations, InputPosition);
        }
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _input.Dispose();
        _parameter?.Dispose();
        long keptSamples = 0;
        for (int i = 0; i < _groups.Count; i++)
        {
            _groups.ValueAt(i).Accumulator?.Return();
            _groups.ValueAt(i).Histograms?.Return();
            keptSamples += _groups.ValueAt(i).First?.Extent.Count ?? 0;
        }

        Context.Budget.Give(keptSamples, 0);
        _firsts.Dispose();
        Held?.Dispose();
    }

    private static void AddZero(Span<double> values)
    {
        Span<Vector<double>> lanes = MemoryMarshal.Cast<double, Vector<double>>(values);
        foreach (ref Vector<double> lane in lanes)
        {
            lane += Vector<double>.Zero;
        }

        foreach (ref double value in values[(lanes.Length * Vector<double>.Count)..])
        {
            value += 0;
        }
    }

    private Group GroupOf(ReadOnlySpan<byte> labels)
    {
        if (!_groups.TryGet(labels, out Group? group))
        {
            group = new Group();
            _groups.Add(labels, group);
        }

        return group;
    }

    private HistogramGroup HistogramsOf(Group group) =>
        group.Histograms ??= new HistogramGroup(Context.Budget, Grid.Count, isMean: Histograms == HistogramUse.Averaged);

    private MergeableAccumulator StateOf(Group group)
    {
        if (group.Accumulator is null)
        {
            StartAccumulating(group);
        }

        return (MergeableAccumulator)group.Accumulator!;
    }

    private void Add(SeriesColumn series, Group group)
    {
        if (group.Accumulator is null)
        {
            int length = series.Presence.Extent.Count;
            if (group.First is null && Lone != LoneSeries.Changed && (length <= MaxKeptValues - _keptValues || length <= Grid.Count / 4))
            {
                Context.Budget.Take(length, 0);
                _keptValues += length;
                group.First = _firsts.Add(series);
                return;
            }

            StartAccumulating(group);
        }

        group.Accumulator!.Add(series);
    }

    private void StartAccumulating(Group group)
    {
        if (group.First is not { } first)
        {
            group.Accumulator = _newGroup();
            return;
        }

        Context.Budget.Give(first.Extent.Count, 0);
        group.First = null;
        group.Accumulator = _newGroup();
        SeriesColumn column = Context.Columns.Rent(Grid.Count);
        first.CopyTo(column);
        group.Accumulator.Add(column);
        Context.Columns.Return(column);
    }

    private void Finish(Group group, SeriesColumn result)
    {
        if (group.First is not { } only)
        {
            result.Histograms = null;
            group.Accumulator!.Finish(result);
            return;
        }

        only.CopyTo(result);
        if (Lone == LoneSeries.AddedToZero)
        {
            AddZero(result.LiveValues);
        }
    }

    private sealed class Group
    {
        public KeptColumn? First { get; set; } // set while the group has one series

        public GroupAccumulator? Accumulator { get; set; } // otherwise

        public HistogramGroup? Histograms { get; set; } // null while it has only floats

        public bool DropsName { get; set; }
    }
}
