using System.Runtime.CompilerServices;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Sql.Rows;

/// <summary>Checks for cancellation within long loops, at intervals.</summary>
internal sealed class Checkpoint(QueryBudget budget)
{
    private const int Interval = 1 << 14;

    private long _work;

    /// <summary>Counts some rows or bytes of work.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Pass(int work = 1)
    {
        _work += work;
        if (_work >= Interval)
        {
            _work = 0;
            budget.ThrowIfStopped();
        }
    }
}
