using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Rows;

/// <summary>Decides when an operator divides its rows among <see cref="Partitions{T}"/>. Only the rows and the limits count, not the workers.</summary>
internal static class Partitioning
{
    private const int SampleBatches = 8;
    private const int MinSampleRows = 256;
    private const int SampleShare = 32;
    private const long MinBudgetBytes = 64 << 20; // below this, the buffers of the partitions would be a large part of the budget

    /// <summary>Returns the number of rows below which one thread is faster.</summary>
    public static int MinRows(StatementContext context) => Math.Max(MinSampleRows, SampleBatches * context.BatchRows);

    /// <summary>Returns the size up to which copies of the first rows are kept.</summary>
    public static long MaxSampleBytes(StatementContext context) => context.Budget.MaxBytes / SampleShare;

    /// <summary>Returns true if the query's memory limit has room for partitions.</summary>
    public static bool IsAffordable(StatementContext context) => context.Budget.MaxBytes >= MinBudgetBytes;

    /// <summary>Returns true if a table has so many keys, in so little order, that looking them up costs more than copying and hashing the rows.</summary>
    public static bool Pays(KeyTable keys, StatementContext context) =>
        keys.RowCount >= MinRows(context) && keys.Count > 2 * context.BatchRows && keys.LooksUpManyRows;
}
