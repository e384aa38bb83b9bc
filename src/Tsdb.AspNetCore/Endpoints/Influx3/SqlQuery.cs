using Tsdb.AspNetCore.Endpoints.Influx;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Schema;

namespace Tsdb.AspNetCore.Endpoints.Influx3;

/// <summary>A query in SQL, as a client sent it.</summary>
/// <param name="Text">The statement.</param>
/// <param name="Database">The database; null for the default one.</param>
/// <param name="Values">Returns the value of a placeholder.</param>
internal sealed record SqlQuery(string Text, string? Database, Func<string, BoundValue?>? Values = null)
{
    /// <summary>The retention policy, unless the parameter <c>rp</c> names one.</summary>
    public string? Policy { get; init; }

    /// <inheritdoc cref="Sql.SqlRequest.RequiresDatabase"/>
    public bool RequiresDatabase { get; init; }

    public static SqlQuery Of(RequestParameters parameters) =>
        new(parameters.Text("q"), parameters.Find("db"), BoundParameters.Parse(parameters.Find("params"), allowsNull: true));
}
