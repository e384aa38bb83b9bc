using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Tsdb.Query;
using Tsdb.Query.Results;

namespace Tsdb.Embedded.Tests;

public sealed partial class QueryResultTests : OpenDatabaseFixture
{
    private const string KitchenJson = """[{"Name":"__name__","Value":"temperature"},{"Name":"room","Value":"kitchen"}]""";

    [TestCase("vector(1)", "Vector")]
    [TestCase("absent_metric", "Vector")]
    [TestCase("vector(1)[1m:]", "Matrix")]
    [TestCase("'text'", "String")]
    public void Scalar_OtherKind_ThrowsAndNamesIt(string query, string kind)
    {
        using QueryResult result = Db.Query(query, Now);
        Assert.That(() => result.Scalar, Throws.InvalidOperationException.With.Message.Contains($"is a {kind}"));
    }

    [Test]
    public void Text_OtherKind_Throws()
    {
        using QueryResult result = Db.Query("1", Now);
        Assert.That(() => result.Text, Throws.InvalidOperationException);
    }

    [Test]
    public void Scalar_QueryOnlyPlanned_IsNaN()
    {
        using QueryResult result = Db.Query("1 + 1", Now, new QueryParameters { Explain = ExplainMode.Plan });
        Assert.That(result.Scalar, Is.NaN);
    }

    [Test]
    public void Serialize_Vector_HasLabelsAndPoints()
    {
        Db.Write(Kitchen, Now, 21.5);
        using QueryResult result = Db.Query("temperature", Now);
        const string Point = """{"Step":0,"TimestampNs":1700000000000765400,"Value":21.5,"Timestamp":"2023-11-14T22:13:20.0007654+00:00","Histogram":null}""";
        const string Series = $$"""[{"Labels":{{KitchenJson}},"Points":[{{Point}}]}]""";

        Assert.That(JsonSerializer.Serialize(result), Does.StartWith($$"""{"Kind":2,"StepCount":1,"Scalar":null,"Text":null,"Series":{{Series}},"""));
        Assert.That(JsonSerializer.Serialize(result.Series), Is.EqualTo(Series));
        Assert.That(JsonSerializer.Serialize(result, Generated.Default.QueryResult), Is.EqualTo(JsonSerializer.Serialize(result)));
    }

    [Test]
    public void Serialize_AnyResult_HasEveryPublicProperty()
    {
        using QueryResult result = Db.Query("sum(temperature)", Now);
        JsonObject json = JsonSerializer.SerializeToNode(result)!.AsObject();
        Assert.That(json.Select(member => member.Key), Is.EquivalentTo(typeof(QueryResult).GetProperties().Select(property => property.Name)));
    }

    [TestCase("1.5", "\"scalar\":1.5,\"text\":null")]
    [TestCase("0/0", "\"scalar\":\"NaN\"")]
    [TestCase("'a'", "\"scalar\":null,\"text\":\"a\"")]
    [TestCase("vector(1/0)", "\"value\":\"Infinity\"")]
    [TestCase("vector(-1/0)[2s:1s]", "\"value\":\"-Infinity\"")]
    [TestCase("temperature", "\"positiveCounts\":[2,3]")]
    [TestCase("temperature / 0", "\"count\":\"Infinity\"")]
    [TestCase("temperature * Inf", "\"positiveCounts\":[\"Infinity\",\"Infinity\"]")]
    public void Serialize_WebOptions_WritesEveryKindOfValue(string query, string expected)
    {
        Db.Write(Kitchen, Now, Latencies);
        using QueryResult result = Db.Query(query, Now);
        Assert.That(JsonSerializer.Serialize(result, JsonSerializerOptions.Web), Does.Contain(expected));
    }

    [Test]
    public async Task Serialize_SelectedSeries_HasLabelsNaNAndBucketCounts()
    {
        Db.Write(Kitchen, Now.AddSeconds(-1), double.NaN);
        Db.Write(Kitchen, Now, Latencies);
        string json = JsonSerializer.Serialize(await Db.SelectAsync([], Now.AddSeconds(-1), Now).SingleAsync());
        Assert.That(json, Does.Contain(KitchenJson).And.Contain("\"Value\":\"NaN\"").And.Contain("\"PositiveCounts\":[2,3]").And.Contain("\"Sum\":\"NaN\""));
    }

    [JsonSerializable(typeof(QueryResult))]
    private sealed partial class Generated : JsonSerializerContext;
}
