using System.Net;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Mqtt;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Mqtt;

/// <summary>The subscriber while this server cannot store, or has lost a file.</summary>
public sealed class MqttStoringTests : MqttFixture
{
    [Test]
    public async Task Subscribe_TokenThatMayNotWrite_KeepsTheMessagesInBoundedMemory_ForTheTenantOfTheNext()
    {
        const int Count = 400;
        await using Broker broker = await StartBrokerAsync();
        string admin, shop;
        await using (RunningServer denied = await SubscribeAsync(broker.Url, [Topic], "--mqtt-token", "hunter2"))
        {
            denied.AllowFirstToken();
            admin = await CreateTokenAsync(denied, "name=boss&allow=read,write,admin");
            denied.Client.DefaultRequestHeaders.Authorization = new("Bearer", admin);
            (await denied.Client.PostAsync("/api/v1/admin/tenants?name=shop", null)).EnsureSuccessStatusCode();
            shop = await CreateTokenAsync(denied, "name=shop&allow=read,write&tenant=shop");
            await broker.PublishAsync("m/a", Enumerable.Range(0, Count).Select(i => $"{{\"n\":{i}{new string(' ', 200_000)}}}"));
            await broker.PublishAsync("m/a", Enumerable.Repeat($"{{\"lost\":1{new string(' ', 300_000)}}}", 5), qos: 0);

            await Subscriber.UntilFailsAsync(denied, "Mqtt:Token must be a token that may write");
            await Subscriber.UntilAsync(denied, status => status.GetProperty("dropped").GetInt64() == 5);
            JsonElement status = await Subscriber.StatusAsync(denied);
            Assert.That(status.GetProperty("queuedBytes").GetInt64(), Is.InRange(30 << 20, 32 << 20));
            Assert.That(denied.Output + status + await denied.Client.GetStringAsync("/api/v1/status/flags"), Does.Not.Contain("hunter2"));
            Assert.That(await denied.Client.GetStringAsync("/metrics"), Does.Match(@"\nmqtt_up(\{.*\})? 0"));
        }

        await using RunningServer server = await StartAsync(broker.Url, [Topic], "--mqtt-token", shop);
        server.Client.DefaultRequestHeaders.Authorization = new("Bearer", shop);
        await Subscriber.UntilNumberAsync(server, "SELECT count(distinct(n)) FROM m", Count);
        Assert.That(await Subscriber.NumberAsync(server, CountAll), Is.EqualTo(Count));
    }

    [Test]
    public async Task Connection_ThatEndsWhileABatchCannotBeStored_IsReportedAtOnce_AndSoIsTheBatch()
    {
        using SmallDisk disk = SmallDisk.TryMount(Files["data"], mebibytes: 64) ?? throw new IgnoreException("Mounting a small disk needs root.");
        await using Broker broker = await StartBrokerAsync();
        await using RunningServer server = await SubscribeAsync(broker.Url, [Topic], "--storage-shard-count", "1");
        await Subscriber.FillDiskAsync(server, disk);
        await broker.PublishAsync("m/a", ["{\"n\":1}"]);
        await Subscriber.UntilFailsAsync(server, "messages cannot be stored");
        long firstBytes = (await Subscriber.StatusAsync(server)).GetProperty("queuedBytes").GetInt64();
        await broker.PublishAsync("m/a", ["{\"n\":2}"]);
        await Subscriber.UntilAsync(server, status => status.GetProperty("queuedBytes").GetInt64() > firstBytes);

        await broker.DisposeAsync();

        await Subscriber.UntilAsync(server, status => !status.GetProperty("connected").GetBoolean());
        Assert.That(await Subscriber.RenewFiltersAsync(server), Is.EqualTo(HttpStatusCode.Conflict));
        disk.Free();
        await Eventually.HoldsAsync(() => Task.FromResult(IsLogged("No connection to")), Eventually.MaxWait, () => server.Output);
        Assert.That(IsLogged("may be stored twice: the connection ended during a batch of 2,"), Is.True, server.Output);

        bool IsLogged(string text) => server.Output.Contains(text, StringComparison.Ordinal);
    }

    [Test]
    public async Task Connection_WhoseFiltersCannotBeRecorded_DoesNotBlameTheBroker()
    {
        using SmallDisk disk = SmallDisk.TryMount(Files["data"], mebibytes: 64) ?? throw new IgnoreException("Mounting a small disk needs root.");
        await using Broker broker = await StartBrokerAsync();
        await broker.DisposeAsync();
        await using RunningServer server = await StartAsync(broker.Url, [Topic], "--storage-shard-count", "1");

        await Subscriber.FillDiskAsync(server, disk);
        await broker.RestartAsync();

        await Subscriber.UntilFailsAsync(server, "No space left");
        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("error").ToString(), Does.StartWith("this server cannot record its session: "));
        disk.Free();
        await Subscriber.UntilConnectedAsync(server);
    }

    [Test]
    public async Task Subscribe_WithoutTheCatalog_KeepsStoring()
    {
        await using Broker broker = await StartBrokerAsync();
        await using (RunningServer first = await SubscribeAsync(broker.Url, [Topic]))
        {
            await broker.PublishAsync("m/a", Subscriber.Readings(0, 1));
            await Subscriber.UntilHandledAsync(first, 1);
        }

        File.Delete(Files["data/SCHEMA"]);
        await using RunningServer server = await SubscribeAsync(broker.Url, [Topic]);
        await server.WriteAsync("/write?db=home", "m,device=a n=0");
        await broker.PublishAsync("m/a", Subscriber.Readings(1, 1));

        await Subscriber.UntilHandledAsync(server, 1);
        Assert.That(await server.Client.GetStringAsync("/query?db=home&partial=allow&q=SELECT max(n) FROM m"), Does.Contain(",1]]"));
    }

    [Test]
    public async Task Subscribe_WithoutTheStateFile_ReportsTheGap()
    {
        await using Broker broker = await StartBrokerAsync();
        await (await SubscribeAsync(broker.Url, [Topic])).DisposeAsync();
        File.Delete(Files["data/STATE"]);
        await using RunningServer server = await SubscribeAsync(broker.Url, [Topic]);

        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("sessionsLost").GetInt64(), Is.EqualTo(1), server.Output);
    }

    private static async Task<string> CreateTokenAsync(RunningServer server, string parameters)
    {
        using HttpResponseMessage response = await server.Client.PostAsync($"/api/v1/admin/tokens?{parameters}", null);
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>()).GetProperty("data").GetProperty("secret").ToString();
    }
}
