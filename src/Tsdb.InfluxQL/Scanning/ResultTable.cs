using System.Runtime.InteropServices;
using Tsdb.InfluxQL.Analysis;
using Tsdb.Model.Labels;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Ordering;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>The result of a subquery whose rows depend on each other. Each scan enumerates it, and so may compute it again.</summary>
/// <remarks>Rows of a group with the same time go to different series, which keeps the times of each distinct.</remarks>
/// <param name="plan">The subquery.</param>
/// <param name="result">Its result. The rows of a group must come at once if they are not sorted by time.</param>
/// <param name="memory">Owns the list of series.</param>
/// <param name="context">The statement's context.</param>
internal sealed class ResultTable(SelectPlan plan, IEnumerable<GroupRows> result, BatchMemory memory, StatementContext context) : SubqueryTable(plan, context)
{
    private readonly Dictionary<(string Name, LabelSet Labels, int Ordinal), SourceSeries> _series = [];

    public override string? Name => null;

    public override bool IsSearchable => false;

    protected override IEnumerable<SeriesRows> Read(ScanRequest request)
    {
        using var buffers = new BatchMemory(Context.Budget);
        var picked = new BatchBuffer(Plan.Columns.Count, buffers);
        (Group? current, LabelSet labels, var ties) = (null, LabelSet.Empty, new Ties());
        foreach ((Group group, Batch rows) in result)
        {
            if (group != current)
            {
                (current, labels, ties) = (group, LabelsOf(group.Tags), new Ties());
            }

            foreach ((int ordinal, List<int> own) in ties.Split(rows.Times, Plan.IsDescending))
            {
                SourceSeries series = SeriesOf(group.Name, labels, ordinal);
                foreach (int[] some in request.IsWanted(series, 0) ? own.Chunk(Context.BatchRowsOf(Plan.Columns.Count)) : [])
                {
                    Context.Budget.ThrowIfStopped();
                    yield return new SeriesRows(series, picked.Gather(rows, some));
                }
            }
        }
    }

    private SourceSeries SeriesOf(string name, LabelSet labels, int ordinal)
    {
        if (!_series.TryGetValue((name, labels, ordinal), out SourceSeries? series))
        {
            memory.Take(SeriesBytes);
            _series.Add((name, labels, ordinal), series = new ResultSeries(this, name, labels, ordinal));
        }

        return series;
    }

    /// <summary>Numbers the rows of each time in a group, across its batches.</summary>
    private sealed class Ties
    {
        private long? _timeNs;
        private int _ordinal;

        /// <summary>Returns the rows with each number, in ascending time.</summary>
        public Dictionary<int, List<int>> Split(ReadOnlyMemory<long> times, bool isDescending)
        {
            int[] rows = [.. Enumerable.Range(0, times.Length)];
            TimeOrder.Sort(rows, isDescending ? [.. times.ToArray().Select(timeNs => ~timeNs)] : times.Span, new int[rows.Length]);
            Dictionary<int, List<int>> byOrdinal = [];
            foreach (int row in rows)
            {
                _ordinal = times.Span[row] == _timeNs ? _ordinal + 1 : 0;
                _timeNs = times.Span[row];
                (CollectionsMarshal.GetValueRefOrAddDefault(byOrdinal, _ordinal, out _) ??= []).Add(row);
            }

            foreach (List<int> own in byOrdinal.Values.Where(_ => isDescending))
            {
                own.Reverse();
            }

            return byOrdinal;
        }
    }

    private sealed class ResultSeries(Table table, string name, LabelSet labels, int ordinal) : SourceSeries(table, name, labels)
    {
        private int Ordinal => ordinal;

        protected override int CompareWithEqualTags(SourceSeries other) => other is ResultSeries result ? ordinal - result.Ordinal : 1;
    }
}
