using Tsdb.Model.Schema;

namespace Tsdb.Embedded;

/// <summary>Advises on a query in a database that nothing has created. In a directory of the library, any such name reads the default database.</summary>
internal static class SharedNames
{
    public static void Advise(TimeSeriesDatabase database, string? name)
    {
        if (name is null or "" or SchemaNames.DefaultDatabase)
        {
            return;
        }

        OpenDatabase open = database.Open;
        if (open.Databases.Resolve(name).IsShared && !open.Data.Databases.Contains(name) && !open.Data.Schema.ReadCached("").Measurements.IsEmpty)
        {
            // One topic, because a program with a database per customer would use up the limit of notices.
            database.State.Notices.Report(
                $"{QueryHint.Prefix}No record was written to the database \"{name}\", so its queries read the default database. " +
                "To keep all names apart, create the directory with Storage.LabelsDatabasesWhenNew.",
                topic: nameof(SharedNames));
        }
    }
}
