using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Evaluation;

/// <summary>Sorts long lists with periodic cancellation checks.</summary>
internal static class InterruptibleSort
{
    private const int ComparisonsBetweenChecks = 1 << 12;

    /// <summary>Sorts a list in place. The sort is unstable.</summary>
    /// <exception cref="OperationCanceledException">The query was canceled; the list's order is unspecified.</exception>
    public static void Sort<T>(List<T> items, Comparison<T> order, QueryBudget budget)
    {
        int comparisons = 0;
        try
        {
            items.Sort((left, right) =>
            {
                if (++comparisons % ComparisonsBetweenChecks == 0)
                {
                    budget.ThrowIfStopped();
                }

                return order(left, right);
            });
        }
        catch (InvalidOperationException wrapped) when (wrapped.InnerException is OperationCanceledException canceled)
        {
            // List.Sort wraps whatever a comparison throws.
            throw new OperationCanceledException(canceled.Message, canceled, canceled.CancellationToken);
        }
    }
}
