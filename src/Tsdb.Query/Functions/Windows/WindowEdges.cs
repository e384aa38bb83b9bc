using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>The start and end of every step's window, computed once for all series. Charged to the query until it ends. Immutable.</summary>
internal sealed class WindowEdges
{
    private readonly long[] _startsNs;
    private readonly long[] _endsNs;

    /// <summary>Computes the edges of a grid's windows.</summary>
    public WindowEdges(QueryBudget budget, WindowGrid windows)
    {
        budget.Take(0, 2L * windows.Count * sizeof(long));
        _startsNs = new long[windows.Count];
        _endsNs = new long[windows.Count];
        for (int step = 0; step < windows.Count; step++)
        {
            _startsNs[step] = windows.StartNs(step);
            _endsNs[step] = windows.EndNs(step);
        }
    }

    /// <summary>The exclusive start of each step's window.</summary>
    public ReadOnlySpan<long> StartsNs => _startsNs;

    /// <summary>The inclusive end of each step's window.</summary>
    public ReadOnlySpan<long> EndsNs => _endsNs;
}
