using System.ComponentModel;
using System.Reflection;
using Tsdb.InfluxQL;

namespace Tsdb.Embedded.Tests;

public sealed class VisibleApiTests
{
    [Test]
    public void Codecs_AndThePromQLSyntaxTree_AreHiddenFromEditors()
    {
        Type[] internals =
        [
            .. Assembly.Load("Tsdb.Encoding").ExportedTypes,
            .. typeof(Query.QueryEngine).Assembly.ExportedTypes.Where(type => type.IsAssignableTo(typeof(Query.Syntax.Tree.Expression))),
        ];

        Assert.That(internals, Is.Not.Empty);
        Assert.That(internals.Where(type => !type.IsNested && !IsHidden(type)), Is.Empty);
    }

    [Test]
    public void TypesOfTheEntryPoints_AreVisible()
    {
        Type[] entries = [typeof(ITsdb), typeof(TimeSeriesDatabase), typeof(TimeSeriesDatabaseOptions), typeof(InfluxQLExtensions), typeof(TsdbExtensions)];
        IEnumerable<Type> used =
            from method in entries.SelectMany(type => type.GetMethods())
            from type in method.GetParameters().Select(parameter => parameter.ParameterType).Append(method.ReturnType)
            from part in type.GenericTypeArguments.Append(type)
            select part;

        Assert.That(used.Where(type => type.Namespace?.StartsWith("Tsdb", StringComparison.Ordinal) == true && IsHidden(type)), Is.Empty);
    }

    [Test]
    public async Task InfluxQL_OnTheClass_TakesTheParametersOfTheInterface()
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenTemporaryAsync();
        db.WriteLineProtocol("door,room=hall count=3i"u8);
        const string Statement = "SELECT count FROM door WHERE room = $room";

        TsdbTableResult ofObject = await db.QueryInfluxQLAsync(Statement, new { room = "hall" });
        TsdbTableResult ofDictionary = await db.QueryInfluxQLAsync(Statement, new Dictionary<string, object> { ["room"] = "hall" });
        using InfluxResult released = await db.QueryInfluxQLAsync("SELECT count FROM door", null);

        object?[] counts = [ofObject.Tables[0].Rows[0][1], ofDictionary.Tables[0].Rows[0][1], released.Statements[0].Series[0][0, 1].AsInt64()];
        Assert.That(counts, Is.All.EqualTo(3));
    }

    private static bool IsHidden(Type type) => type.GetCustomAttribute<EditorBrowsableAttribute>() is { State: EditorBrowsableState.Never };
}
