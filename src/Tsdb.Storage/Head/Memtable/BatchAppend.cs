using Tsdb.Model.Writing;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Applies batches to a memtable that may have readers.</summary>
internal static class BatchAppend
{
    /// <summary>Appends the samples of a batch, and reports them. Writer only.</summary>
    public static void Append(this ShardMemtable memtable, long epoch, ShardColumns columns, ILabelIndex series)
    {
        memtable.Additions.Begin(epoch);
        try
        {
            memtable.Append(columns.Series, columns.TimestampsNs, columns.Values);
            if (columns.Histograms is { Count: > 0 } opaque)
            {
                memtable.Append(opaque);
            }
        }
        finally
        {
            memtable.Watches.OnWritten(epoch, columns, series); // also after a failure, which may leave some samples
        }
    }
}
