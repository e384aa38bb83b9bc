using Microsoft.AspNetCore.Routing;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Tests.Endpoints;

public sealed class DataParameterTests
{
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task EveryRoute_ParameterThatItDoesNotDeclare_IsRejectedOrGetsAHint()
    {
        (string Method, string Path, string Name, bool IsAdmin)[] requests =
        [
            .. from route in _server.Endpoints
               let path = route.RoutePattern.RawText!
               let isOfTenant = route.Metadata.GetMetadata<RoutePolicy>()!.Scope == RouteScope.Tenant
               where (isOfTenant || path.StartsWith("/api/v1/admin", StringComparison.Ordinal)) && !path.Contains("Service/", StringComparison.Ordinal) // gRPC
               from method in route.Metadata.GetMetadata<HttpMethodMetadata>()!.HttpMethods.Except(["CONNECT"])
               from name in DataParameters.Names.Except(route.Metadata.GetOrderedMetadata<AcceptedParameters>().SelectMany(accepted => accepted.Names))
               where name != "tenant" || !isOfTenant
               let isAdmin = route.Metadata.GetMetadata<RoutePolicy>()!.Permission == AccessRights.Admin
               where name != "precision" || !isAdmin // that would run the command
               select (method, path, name, isAdmin),
        ];

        Assert.That(requests, Has.Length.GreaterThan(1000));
        _server.AllowFirstToken();
        foreach ((string method, string path, string name, bool isAdmin) in requests)
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), $"{path}?{name}=1");
            using HttpResponseMessage response = await _server.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            if (isAdmin)
            {
                string outcome = $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
                Assert.That(outcome, Does.StartWith("400").And.Contain(name).And.Contain("does not support it"), $"{method} {path}");
            }
            else if (response.IsSuccessStatusCode)
            {
                Assert.That($"{response.Headers}", Does.Contain($"Tsdb-Hint: \"hint: the parameter {name} has no effect"), $"{method} {path}");
            }
        }
    }

    [TestCase("/api/v1/query?query=1", "extra_label", "a=b", 400)]
    [TestCase("/api/v1/query?query=1", "tenant", "a", 400)]
    [TestCase("/api/v1/query?query=1", "extra_filters[]", "{a='b'}", 400)]
    [TestCase("/api/v1/export?match[]=m", "stop", "1", 400)]
    [TestCase("/api/v1/export?format=lp", "rp", "year", 400)]
    [TestCase("/api/v1/query?query=1", "end", "1", 200)]
    [TestCase("/api/v1/query?query=1", "match[]", "m", 200)]
    [TestCase("/api/v1/labels", "time", "1", 200)]
    [TestCase("/api/v1/metadata", "db", "a", 200)]
    [TestCase("/api/v1/format_query?query=1", "extra_label", "a=b", 200)]
    [TestCase("/api/v1/admin/tsdb/snapshot", "db", "a", 200)]
    [TestCase("/query?q=SHOW DATABASES&db=a", "bucket", "a", 200)]
    [TestCase("/query?q=SHOW DATABASES&db=a", "bucket", "b", 400)]
    [TestCase("/api/v1/query?query=1&time=1", "end", "1", 200)]
    [TestCase("/api/v1/query?query=1", "db", "", 200)]
    [TestCase("/query?q=SHOW DATABASES", "precision", "s", 200)]
    public async Task Form_Parameter_IsChecked(string path, string name, string value, int status) =>
        Assert.That((await _server.PostFormAsync(path, (name, value))).Status, Is.EqualTo(status));

    [TestCase("db=a&db=b", 400)]
    [TestCase("db=a&bucket=b", 400)]
    [TestCase("db=a&bucket=a", 204)]
    [TestCase("db=a&start=1&time=2", 204)]
    [TestCase("tenant=a", 503)]
    [TestCase("tenant=default", 204)]
    public async Task Write_Destination_MustBeUnambiguous(string parameters, int status) =>
        Assert.That((await _server.WriteAsync($"/write?{parameters}", "other value=1")).Status, Is.EqualTo(status));

    [TestCase("csv", "/api/v1/import/csv?format=t:time,m:metric&db", "t,m\n1700000000,N\n")]
    [TestCase("kept", "/api/v1/import/csv?format=t:time,m:metric&duplicates=keep&db", "t,m\n1700000000,N\n")]
    [TestCase("text", "/api/v1/import/prometheus?db", "m N 1700000000000\n")]
    [TestCase("json", "/api/v1/import?db", """{"metric":{"__name__":"m"},"values":[N],"timestamps":[1700000000000]}""")]
    [TestCase("v1", "/write?bucket", "m value=N 1")]
    [TestCase("v2", "/api/v2/write?db", "m value=N 1")]
    [TestCase("v3", "/api/v3/write_lp?db", "m value=N 1")]
    public async Task Write_DatabaseAndPolicy_SeparateTheSamples(string name, string path, string body)
    {
        string[] places = [name, $"{name}&rp=year", $"{name}2"];
        foreach ((int value, string place) in places.Index())
        {
            await _server.WriteAsync($"{path}={place}", body.Replace("N", $"{value}", StringComparison.Ordinal));
        }

        foreach ((int value, string place) in places.Index())
        {
            Assert.That((await _server.GetAsync($"/query?q=SELECT sum(value) FROM m&epoch=s&db={place}")).Text, Does.Contain($"[[0,{value}]]"));
        }

        Assert.That((await _server.GetAsync($"/api/v1/export/csv?match[]=m&format=__value__&db={name}2")).Text, Is.EqualTo("2\n"));
    }

    [Test]
    public async Task Import_SeriesWithTheirOwnDatabaseLabel_StayApart()
    {
        await _server.WriteAsync("/api/v1/import/prometheus?db=own", "keys{db=\"0\"} 1\nkeys{db=\"1\"} 2\n");

        Response export = await _server.GetAsync("/api/v1/export/csv?match[]=keys&format=db,exported_db,__value__");

        Assert.That(export.Text.TrimEnd().Split('\n'), Is.EquivalentTo((string[])["own,0,1", "own,1,2"]));
    }
}
