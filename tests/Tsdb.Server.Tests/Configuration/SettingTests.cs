using Tsdb.AspNetCore.Configuration;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Writing;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Tests.Configuration;

public sealed class SettingTests
{
    [Test]
    public void Names_EverySetting_AreDerivedFromKey()
    {
        Assert.That(QuerySettings.MaxPointsPerSeries.Option, Is.EqualTo("--query-max-points-per-series"));
        Assert.That(QuerySettings.MaxPointsPerSeries.Variable, Is.EqualTo("TSDB__Query__MaxPointsPerSeries"));
        Assert.That(StorageSettings.DataDirectory.Option, Is.EqualTo("--data-dir"));
    }

    [Test]
    public void All_Properties_AreListedOnce()
    {
        Type[] lists = [typeof(Settings), typeof(AccessSettings), typeof(ProviderSettings), typeof(OtlpSettings),
            typeof(MemorySettings), typeof(PushSettings), typeof(IngestSettings), typeof(StreamSettings), typeof(TelemetrySettings), typeof(ShardingSettings),
            typeof(UdpSettings), typeof(MonitoringSettings), typeof(InfluxSettings), typeof(TierSettings), typeof(HttpSettings), typeof(WriteSettings),
            typeof(QuerySettings), typeof(DashboardSettings), typeof(StorageSettings), typeof(OtlpTranslationSettings), typeof(TenantSettings),
            typeof(ForwardSettings), typeof(MqttSettings)];
        int declared = lists.SelectMany(list => list.GetProperties()).Count(property => typeof(Setting).IsAssignableFrom(property.PropertyType));
        Assert.That(Settings.All.Distinct().Count(), Is.EqualTo(declared));
    }

    [Test]
    public void Default_EverySetting_IsValid()
    {
        using (Assert.EnterMultipleScope())
        {
            foreach (Setting setting in Settings.All)
            {
                Assert.That(() => Read((setting.Key, setting.DefaultText)), Throws.Nothing, setting.Key);
            }
        }
    }

    [TestCase("4MiB", 4 << 20)]
    [TestCase("4mib", 4 << 20)]
    [TestCase("1048576", 1 << 20)]
    [TestCase("1048576B", 1 << 20)]
    [TestCase("1GiB", 1 << 30)]
    [TestCase("1.5 MiB", 3 << 19)]
    public void Size_WithOrWithoutUnit_IsParsed(string text, long bytes) =>
        Assert.That(Read((StorageSettings.MemtableBytes.Key, text)).Storage.MemtableBytes, Is.EqualTo(bytes));

    [TestCase("Storage:MemtableBytes", "1KiB")]
    [TestCase("Storage:MemtableBytes", "9999999999999999999TiB")]
    [TestCase("Storage:MemtableBytes", "-1")]
    [TestCase("Storage:RetentionBytes", "100KiB")]
    [TestCase("Storage:TierAfter", "5m")]
    [TestCase("Storage:TierGrace", "1s")]
    [TestCase("Query:MaxSamples", "0")]
    [TestCase("Query:MaxSamples", "many")]
    [TestCase("Query:Timeout", "5x")]
    [TestCase("Query:Timeout", "0s")]
    [TestCase("Write:Durability", "sometimes")]
    [TestCase("Write:Durability", "1")]
    [TestCase("AllowAnonymous", "perhaps")]
    [TestCase("Listen", "ftp://127.0.0.1:1")]
    [TestCase("DataDirectory", "")]
    [TestCase("Http:PathPrefix", "tsdb")]
    [TestCase("Http:PathPrefix", "//tsdb")]
    [TestCase("Query:MaxNesting", "251")]
    public void Read_InvalidValue_NamesSettingValueAndRange(string key, string text)
    {
        SettingException? error = Assert.Throws<SettingException>(() => Read((key, text)));
        Assert.That(error?.Message, Does.Contain(key).And.Contain($"\"{text}\"").And.Contain("must be").And.Contain("on the command line"));
    }

    [TestCase("Query:Timeout", "30", "write 30s")]
    [TestCase("Storage:Retention", "30", "30d")]
    [TestCase("Query:Timeout", "5min", "5m")]
    [TestCase("Storage:RetentionBytes", "50GB", "write 50GiB")]
    [TestCase("Query:MaxBytes", "512m", "write 512MiB")]
    [TestCase("Query:MaxBytes", "much", "64MiB")]
    public void Read_UnsupportedUnit_SuggestsCorrection(string key, string text, string advice) =>
        Assert.That(() => Read((key, text)), Throws.TypeOf<SettingException>().With.Message.Contains(advice).And.Message.Contains("must be"));

    [TestCase("90s")]
    [TestCase(" 1m30s ")]
    [TestCase("1m 30s")]
    [TestCase("1m\u00A030s")]
    [TestCase("00:01:30")]
    public void Duration_AnyFormat_IsParsed(string text) =>
        Assert.That(Read((QuerySettings.Timeout.Key, text)).Query.Engine.Timeout, Is.EqualTo(TimeSpan.FromSeconds(90)));

    [TestCase("5000.0", true)]
    [TestCase("5000.5", false)]
    [TestCase("5,000", false)]
    public void Count_DecimalPoint_IsAcceptedOnlyForIntegers(string text, bool isAccepted) =>
        Assert.That(
            () => Read((QuerySettings.MaxSamples.Key, text)).Query.Engine.MaxSamplesPerQuery,
            isAccepted ? Is.EqualTo(5000) : Throws.TypeOf<SettingException>());

    [Test]
    public void Read_Choice_IgnoresCase() =>
        Assert.That(Read((WriteSettings.Durability.Key, "Interval")).Write.Durability, Is.EqualTo(Durability.Interval));

    [Test]
    public void Read_Forever_MeansNoRetention() => Assert.That(Read((StorageSettings.Retention.Key, "forever")).Storage.Retention, Is.Null);

    [Test]
    public void Read_RetentionRules_AreSelectorsWithDurations()
    {
        SettingLayer layer = SettingLayer.OfOptions(
            [(StorageSettings.RetentionRules, ["{env=~\"dev|test\", host!=\"a b\"}\u00A07d", "up{keep=\"yes\"}  forever"])]);
        IReadOnlyList<Storage.RetentionRule> rules = ServerOptions.Read([layer]).Storage.RetentionRules;

        Assert.That(rules.Select(rule => rule.Retention), Is.EqualTo(new TimeSpan?[] { TimeSpan.FromDays(7), null }));
        Assert.That(
            rules.Select(rule => string.Join(',', rule.Matchers)), Is.EqualTo(new[] { "env=~\"dev|test\",host!=\"a b\"", "keep=\"yes\",__name__=\"up\"" }));
        Assert.That(Read().Storage.RetentionRules, Is.Empty);
    }

    [TestCase("{env=\"dev\"}", "a duration")]
    [TestCase("{env=\"dev\"} 7 d", "series selector")]
    [TestCase("{env=\"dev} 7d", "unterminated")]
    [TestCase("{env=\"dev\"} 5m", "at least 1h")]
    [TestCase("rate(up[1m]) 7d", "series selector")]
    [TestCase("{} 7d", "matcher")]
    public void Read_InvalidRetentionRule_ReportsCause(string text, string expected) => Assert.That(
        () => Read((StorageSettings.RetentionRules.Key, text)),
        Throws.TypeOf<SettingException>().With.Message.Contains(expected).And.Message.Contains("Storage:RetentionRules"));

    [Test]
    public void Read_RollupRules_AreSelectorsWithResolutionAndRetention()
    {
        SettingLayer layer = SettingLayer.OfOptions([(StorageSettings.RollupRules, ["{env=\"prod\"} 5m 2y", "{env=\"prod\"} 1h forever"])]);
        IReadOnlyList<Storage.RollupRule> rules = ServerOptions.Read([layer]).Storage.RollupRules;

        Assert.That(rules.Select(rule => rule.Resolution), Is.EqualTo(new[] { TimeSpan.FromMinutes(5), TimeSpan.FromHours(1) }));
        Assert.That(rules.Select(rule => rule.Retention), Is.EqualTo(new TimeSpan?[] { TimeSpan.FromDays(730), null }));
    }

    [TestCase("{env=\"prod\"} 2y", "is not a duration such as 5m")]
    [TestCase("{env=\"prod\"} 7m 2y", "divide a day evenly")]
    [TestCase("{env=\"prod\"} 1s 2y", "10s to 1d")]
    [TestCase("{env=~\"(\"} 5m 2y", "missing closing )")]
    public void Read_InvalidRollupRule_ReportsCause(string text, string expected) => Assert.That(
        () => Read((StorageSettings.RollupRules.Key, text)),
        Throws.TypeOf<SettingException>().With.Message.Contains(expected).And.Message.Contains("Storage:RollupRules"));

    [TestCase("unlimited", null)]
    [TestCase("10GiB", 10L << 30)]
    public void Read_RetentionBytes_IsSizeOrUnlimited(string text, long? bytes) =>
        Assert.That(Read((StorageSettings.RetentionBytes.Key, text)).Storage.RetentionBytes, Is.EqualTo(bytes));

    [Test]
    public void Read_SingleValueGivenTwice_Throws()
    {
        SettingLayer layer = SettingLayer.OfOptions([(StorageSettings.DataDirectory, ["a", "b"])]);
        Assert.That(() => ServerOptions.Read([layer]), Throws.TypeOf<SettingException>().With.Message.Contains("takes one value, but has 2"));
    }

    [Test]
    public void Read_TwoLayers_LaterReplacesWholeList()
    {
        SettingLayer earlier = SettingLayer.OfOptions([(Settings.Listen, ["http://127.0.0.1:1", "http://127.0.0.1:2"])]);
        SettingLayer later = SettingLayer.OfOptions([(Settings.Listen, ["http://127.0.0.1:3"])]);
        Assert.That(ServerOptions.Read([earlier, later]).Listen.Select(address => address.Port), Is.EqualTo(new[] { 3 }));
    }

    internal static ServerOptions Read(params (string Key, string Value)[] values) => ServerOptions.Read([
        SettingLayer.OfOptions(values.Select(value =>
            (Settings.All.Single(setting => setting.Key == value.Key), (IReadOnlyList<string>)[value.Value])))]);
}
