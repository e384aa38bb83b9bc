using System.Numerics;
using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Aggregations;

/// <summary><c>count</c>, and <c>group</c>, which is 1 where the count is not 0.</summary>
internal sealed class CountAccumulator : MergeableAccumulator
{
    private readonly bool _isGroup;

    public CountAccumulator(ColumnPool pool, int steps, bool isGroup)
        : base(pool, steps, stateLength: 1)
    {
        _isGroup = isGroup;
        Column.Values.Clear();
    }

    /// <inheritdoc/>
    public override void Add(SeriesColumn series)
    {
        Span<ulong> added = series.Presence.Words;
        Span<double> counts = Column.Values;
        for (int word = 0; word < added.Length; word++)
        {
            Span<double> part = counts.Slice(word * 64, Math.Min(64, counts.Length - (word * 64)));
            for (ulong bits = added[word]; bits != 0; bits &= bits - 1)
            {
                part[BitOperations.TrailingZeroCount(bits)]++;
            }
        }

        Column.Presence.UnionWith(series.Presence);
    }

    /// <inheritdoc/>
    public override void Finish(SeriesColumn result)
    {
        result.CopyFrom(Column);
        if (_isGroup)
        {
            result.Values.Fill(1);
        }
    }

    /// <inheritdoc/>
    protected override void WriteStep(int step, Span<double> state) => state[0] = Column.Values[step];

    /// <inheritdoc/>
    protected override void MergeStep(int step, ReadOnlySpan<double> state) => Column.Values[step] += state[0];
}
