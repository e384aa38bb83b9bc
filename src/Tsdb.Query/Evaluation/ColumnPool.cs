using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Evaluation;

/// <summary>A per-query pool of columns. Rented columns are charged to the budget. Not thread-safe.</summary>
internal sealed class ColumnPool
{
    private const int MaxFree = 64; // rarely exceeded; the rest return to the shared pool
    private readonly Stack<SeriesColumn> _free = new();
    private readonly QueryBudget _budget;

    /// <summary>Creates a pool that charges <paramref name="budget"/>.</summary>
    public ColumnPool(QueryBudget budget) => _budget = budget;

    public QueryBudget Budget => _budget;

    /// <summary>Rents an empty column.</summary>
    public SeriesColumn Rent(int steps)
    {
        _budget.Take(steps, BytesOf(steps));
        if (_free.TryPeek(out SeriesColumn? column) && column.Steps == steps)
        {
            _free.Pop();
        }
        else
        {
            column = new SeriesColumn(LargeArrays.Rent<double>(SeriesColumn.LengthFor(steps)), steps);
        }

        column.Clear();
        return column;
    }

    public void Return(SeriesColumn column)
    {
        _budget.Give(column.Steps, BytesOf(column.Steps));
        if (_free.Count < MaxFree)
        {
            _free.Push(column);
        }
        else
        {
            LargeArrays.Return(column.Memory);
        }
    }

    /// <summary>Returns the memory of all free columns to the shared pool.</summary>
    public void Clear()
    {
        while (_free.TryPop(out SeriesColumn? column))
        {
            LargeArrays.Return(column.Memory);
        }
    }

    // Includes the headers of the column and its array.
    private static long BytesOf(int steps) => 64 + ((long)SeriesColumn.LengthFor(steps) * sizeof(double));
}
