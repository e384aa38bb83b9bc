using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.InfluxQL;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>Describes an InfluxQL request to the <see cref="QueryGate"/>.</summary>
internal static class InfluxQueryDescription
{
    public static QueryDescription Of(HttpContext context, string text, InfluxScript script)
    {
        string database = RequestParameters.Of(context).Find("db") ?? "";
        return QueryDescription.Of(context, RequestParameters.WithoutPasswords(text)) with
        {
            Database = database,
            Shape = script.Access == InfluxAccess.Read ? ShapeOf(text, database) : null, // an inline query may be started twice
            IsNeverRejected = script.Access == InfluxAccess.Write, // a writer's CREATE DATABASE
        };
    }

    // Digits are skipped, because dashboards change their time literals at each refresh.
    private static int ShapeOf(string text, string database)
    {
        var shape = new HashCode();
        shape.Add(database);
        foreach (char character in text)
        {
            if (!char.IsAsciiDigit(character))
            {
                shape.Add(character);
            }
        }

        return shape.ToHashCode();
    }
}
