using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Aggregations;

/// <summary>The samples selected by <c>topk</c>, transposed from per-step heaps to per-series lists.</summary>
internal sealed class TopSamples
{
    private readonly int[] _offsets; // start of each candidate's samples, by arrival, plus an end sentinel
    private readonly (int Step, double Value)[] _samples;

    private TopSamples(int[] offsets, (int Step, double Value)[] samples)
    {
        _offsets = offsets;
        _samples = samples;
    }

    /// <summary>Collects the heap contents, charges them to the budget, and marks the candidates that have samples.</summary>
    public static TopSamples Of(QueryBudget budget, LabelTable<TopHeaps> groups, List<Candidate> candidates, int steps)
    {
        budget.Take(0, (long)candidates.Count * 2 * sizeof(int));
        int[] offsets = new int[candidates.Count + 1];
        ForEachKept(budget, groups, steps, (series, _, _) => offsets[series + 1]++);
        foreach (Candidate candidate in candidates)
        {
            candidate.IsKept = offsets[candidate.Arrival + 1] > 0;
        }

        for (int i = 1; i < offsets.Length; i++)
        {
            offsets[i] += offsets[i - 1];
        }

        budget.Take(0, (long)offsets[^1] * 16);
        var samples = new (int Step, double Value)[offsets[^1]];
        int[] next = [.. offsets];
        ForEachKept(budget, groups, steps, (series, step, value) => samples[next[series]++] = (step, value));
        return new TopSamples(offsets, samples);
    }

    /// <summary>The value of a kept candidate at its first step.</summary>
    public double FirstValueOf(Candidate candidate) => _samples[_offsets[candidate.Arrival]].Value;

    /// <summary>Writes a candidate's values.</summary>
    public void Write(Candidate candidate, SeriesColumn column)
    {
        column.Clear();
        for (int i = _offsets[candidate.Arrival]; i < _offsets[candidate.Arrival + 1]; i++)
        {
            column.Set(_samples[i].Step, _samples[i].Value);
        }
    }

    private static void ForEachKept(QueryBudget budget, LabelTable<TopHeaps> groups, int steps, Action<int, int, double> visit)
    {
        for (int group = 0; group < groups.Count; group++)
        {
            budget.ThrowIfStopped();
            TopHeaps heaps = groups.ValueAt(group);
            for (int step = 0; step < steps; step++)
            {
                for (int slot = 0; slot < heaps.CountAt(step); slot++)
                {
                    visit(heaps.SeriesAt(step, slot), step, heaps.ValueAt(step, slot));
                }
            }
        }
    }
}
