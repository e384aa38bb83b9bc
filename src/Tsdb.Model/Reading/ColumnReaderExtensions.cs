using Tsdb.Model.Samples;

namespace Tsdb.Model.Reading;

/// <summary>Convenience methods for reading a few samples. Bulk processing should read runs directly.</summary>
internal static class ColumnReaderExtensions
{
    /// <summary>Lazily enumerates the remaining samples of a column.</summary>
    /// <exception cref="Errors.CorruptionException">The stored data is corrupt.</exception>
    public static IEnumerable<Sample> ReadSamples(this IColumnReader column)
    {
        ArgumentNullException.ThrowIfNull(column);
        return Read(column);
    }

    private static IEnumerable<Sample> Read(IColumnReader column)
    {
        while (column.MoveNext())
        {
            long[] timestampsNs = new long[column.Current.Count];
            double[] values = new double[timestampsNs.Length];
            column.Read(timestampsNs, values);
            for (int i = 0; i < values.Length; i++)
            {
                yield return new Sample(timestampsNs[i], values[i]);
            }
        }
    }
}
