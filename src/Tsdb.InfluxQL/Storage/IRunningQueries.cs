namespace Tsdb.InfluxQL.Storage;

/// <summary>The queries that <c>SHOW QUERIES</c> and <c>KILL QUERY</c> can reach.</summary>
internal interface IRunningQueries
{
    IReadOnlyList<(long Id, string Text, string Database, TimeSpan Duration)> List();

    /// <summary>Cancels a query; returns false if there is none with this id.</summary>
    bool Cancel(long id);
}
