using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.AspNetCore.Endpoints;

/// <summary>The data parameters that all write routes share. An agent drops what gets 400, so they are honored in every protocol.</summary>
internal static class WriteParameters
{
    /// <summary>All spellings. Proxies add <c>extra_filters</c> to every request, though it restricts only reads.</summary>
    public static AcceptedParameters Accepted { get; } =
        new("db", "database", "bucket", "rp", "precision", "extra_label", "extra_label[]", "extra_filters", "extra_filters[]");

    /// <summary>Has no effect in a protocol whose samples all have a timestamp.</summary>
    public static AcceptedParameters DefaultTimestamp { get; } = new("timestamp");

    public static DocumentedParameter[] Documented { get; } =
    [
        new("db", "The database, as for /write. A label db with another value is renamed to exported_db. Default: none."),
        new("database", "Alias of db."),
        new("rp", "The retention policy. Default: that of the database."),
        ExtraLabelParameter.Documented,
        DocumentedParameters.Durability,
    ];

    /// <summary>Reads the labels that a request gives to its series, and registers its database unless it is a deletion.</summary>
    /// <param name="context">The request.</param>
    /// <param name="database">Its tenant's data.</param>
    /// <param name="inPath">The labels in its path, which extra labels override.</param>
    /// <exception cref="RequestException">A parameter is invalid.</exception>
    public static async ValueTask<RequestLabels> ReadAsync(HttpContext context, OpenDatabase database, IReadOnlyList<Label>? inPath = null)
    {
        if (!context.Request.QueryString.HasValue && inPath is null)
        {
            return RequestLabels.None;
        }

        IEnumerable<Label> extra = ExtraLabelParameter.Read(context.Request).UnionBy(inPath ?? [], label => label.Name);
        (string name, string? policy) = await InfluxBucket.ReadAsync(context, database);
        bool registers = !HttpMethods.IsDelete(context.Request.Method);
        ResolvedDatabase? resolved = await database.Databases.ResolveSamplesAsync(name, policy, registers, context.RequestAborted);
        return new RequestLabels(extra, resolved?.Label ?? "", resolved?.PolicyLabel ?? "", namesPolicy: policy is not null);
    }
}
