using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Operations;

/// <summary>Reports calls that are valid, but probably do not do what was meant.</summary>
internal static class Hints
{
    private const int MaxDatabases = 10; // to search for a measurement

    /// <summary>Reports a completed deletion whose metric name is that of a measurement. Its fields have other metric names, and so remain.</summary>
    public static async Task CheckDeletionAsync(ITsdb db, string selector, Notices notices, CancellationToken cancellationToken)
    {
        string name = selector.Split('{')[0].Trim();
        if (name is "")
        {
            return;
        }

        try
        {
            TsdbStringCollection databases = await db.LabelValuesAsync(
                SchemaNames.DatabaseLabel, $"{{{LabelNames.MetricName}=~{LineSyntax.Quote($"{name}_.+")}}}", cancellationToken).ConfigureAwait(false);
            IEnumerable<string> statements = databases.Take(MaxDatabases).Select(database => $"ON {LineSyntax.Quote(database)}").Append("")
                .Select(on => $"SHOW FIELD KEYS {on} FROM {LineSyntax.Quote(name)}");
            TsdbTableResult fields = await db.QueryInfluxQLAsync(string.Join(';', statements), cancellationToken: cancellationToken).ConfigureAwait(false);
            if (fields.Tables.SelectMany(table => table.Rows).Any(row => row[0] is not SchemaNames.ValueField))
            {
                notices.Report(
                    $"{QueryHint.Prefix}{nameof(db.DeleteAsync)} applies to the metric {name}, so the records of the measurement {name} remain: " +
                    $"use {nameof(db.DeleteRecordsAsync)}");
            }
        }
        catch (TsdbException)
        {
            // The deletion has succeeded, also if its token may not read.
        }
    }
}
