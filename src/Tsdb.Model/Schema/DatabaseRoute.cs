namespace Tsdb.Model.Schema;

/// <summary>The kinds of request, which differ for the default database unless the directory is unified. docs/using/databases.md has the table.</summary>
internal enum DatabaseRoute
{
    /// <summary>Line protocol over HTTP, <c>SELECT INTO</c>, and all reads and deletions. A request without a name writes as the default database.</summary>
    Lines,

    /// <summary>Tables, annotated CSV and imports into a data directory. Like lines, but without a name the writer is unknown.</summary>
    Tables,

    /// <summary>Remote write, OTLP, pushed metrics and the other imports. The default database adds no label.</summary>
    Samples,

    /// <summary>The library's records. Any name but the default one gets series of its own.</summary>
    Records,
}
