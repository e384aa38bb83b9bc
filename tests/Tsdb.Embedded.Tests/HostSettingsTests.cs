using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tsdb.Embedded.Configuration;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Embedded.Tests;

public sealed class HostSettingsTests
{
    private readonly string _relative = Path.GetRandomFileName();
    private TemporaryDirectory _root = null!;
    private ListLoggerFactory _logs = null!;

    private IEnumerable<string> Warnings => _logs.Logger.Messages.Where(entry => entry.Level >= LogLevel.Warning).Select(entry => entry.Message);

    [SetUp]
    public void Create() => (_root, _logs) = (new TemporaryDirectory(), new ListLoggerFactory());

    [TearDown]
    public void Delete()
    {
        _root.Dispose();
        _logs.Dispose();
    }

    [Test]
    public async Task Configuration_ServerKeys_AreBoundWithoutWarnings()
    {
        using IHost host = Build(
            services => services.AddTimeSeriesDatabase(),
            "Tsdb:DataDirectory=other", "tsdb:storage:retention=30d", "Tsdb:Storage:RetentionRules:0={env='dev'} 7d", "Tsdb:Query:MaxTotalBytes=8MiB",
            "Tsdb:Query:MaxLength=500", "Tsdb:Write:MaxLabels=9", "Tsdb:Otlp:PromoteResourceAttributes=zone", "Tsdb:Query:Timeout=");
        await host.StartAsync();
        TimeSeriesDatabaseOptions options = host.Services.GetRequiredService<TimeSeriesDatabase>().Options;

        Assert.That((options.DataDirectory, options.Storage.Retention), Is.EqualTo((_root["other"], TimeSpan.FromDays(30))));
        Assert.That(options.Storage.RetentionRules.Single().Retention, Is.EqualTo(TimeSpan.FromDays(7)));
        Assert.That((options.Query.Memory.MaxBytes, options.Query.Syntax.MaxLength, options.LineProtocol.MaxLabels), Is.EqualTo((8L << 20, 500, 9)));
        Assert.That(options.Otlp.PromoteResourceAttributes, Is.EqualTo(new[] { "zone" }));
        Assert.That(Warnings, Is.Empty);
    }

    [TestCase("Tsdb:Storage:Retension", "1d", "misspelled")]
    [TestCase("Tsdb:Storage:RetentionRules:0:Selector", "up", "misspelled")]
    [TestCase("Tsdb:Listen", "http://127.0.0.1:1", "of the server")]
    [TestCase("Tsdb:Query:QueueLength", "1", "MapTsdb")]
    [TestCase("Tsdb:Storage:RetentionBytes", "1MiB", "may be meant for a server")]
    [TestCase("Tsdb:DataDirectory", "other", "overrides it")]
    public async Task Configuration_KeyWithoutEffect_IsReported(string key, string value, string reason)
    {
        using IHost host = Build(services => services.AddTimeSeriesDatabase(o => o.DataDirectory = _root["mine"]), $"{key}={value}");
        await host.StartAsync();
        TimeSeriesDatabaseOptions options = host.Services.GetRequiredService<TimeSeriesDatabase>().Options;
        Assert.That(Warnings.Single(), Does.Contain(key).And.Contain(reason));
        Assert.That((options.DataDirectory, options.Storage.RetentionBytes), Is.EqualTo((_root["mine"], (long?)null)));
    }

    [Test]
    public async Task Configuration_InvalidValue_FailsNamingIt()
    {
        using IHost host = Build(services => services.AddTimeSeriesDatabase(o => o.RetryOpen = true), "Tsdb:Storage:Retention=30");
        await Assert.ThatAsync(() => host.StartAsync(), Throws.InvalidOperationException.With.Message.Contain("Tsdb:Storage:Retention is \"30\""));
    }

    [TestCase("Tsdb:Storage:Retention", "30")]
    [TestCase("Tsdb:Storage:RetentionRules", "all")]
    [TestCase("Tsdb:Query:Timeout", "120")]
    [TestCase("Tsdb:Query:MaxBytes", "1024")]
    [TestCase("Tsdb:Write:Durability", "safe")]
    [TestCase("Tsdb:Write:StoreStrings", "never")]
    public async Task Configuration_InvalidValue_FailsUnlessCodeOverridesIt(string key, string value)
    {
        using IHost failing = Build(services => services.AddTimeSeriesDatabase(), $"{key}={value}");
        await Assert.ThatAsync(() => failing.StartAsync(), Throws.InvalidOperationException.With.Message.Contain(key));

        using IHost host = Build(services => services.AddTimeSeriesDatabase(Override), $"{key}={value}");
        await host.StartAsync();
        Assert.That(Warnings, Has.One.Contain($"{key} has no effect"));

        static void Override(TimeSeriesDatabaseOptions o)
        {
            o.Storage = o.Storage with { Retention = null, RetentionRules = [] };
            o.Query = o.Query with { Timeout = TimeSpan.FromMinutes(2), MaxBytesPerQuery = 1L << 30 };
            (o.Durability, o.LineProtocol) = (Model.Writing.Durability.Always, o.LineProtocol with { StoreStrings = false });
        }
    }

    [Test]
    public void Bindings_StorageAndOtlpSettings_AreComplete()
    {
        var everything = new EverySetting();
        IEnumerable<Setting> unbound = StorageSettings.All.Concat(OtlpTranslationSettings.All).Except(DatabaseBindings.Read(everything).Select(b => b.Setting));
        Assert.That(unbound, Is.EqualTo(new[] { StorageSettings.RetentionBytes }));
    }

    [TestCase("Tsdb:Storage:Retention=1d")]
    [TestCase("Tsdb:Storage:RetentionRules=old 1d")]
    public async Task Configuration_RetentionThatWasIgnored_OnlyHidesUntilTheGracePeriodEnds(string setting)
    {
        // Like one of 0.3.0, this directory has no record of a retention.
        await using (TimeSeriesDatabase before = await TimeSeriesDatabase.OpenAsync(_root[_relative]))
        {
            before.Write("old", DateTimeOffset.UtcNow.AddDays(-9), 1);
            await before.CompactAsync();
        }

        Assert.That(File.Exists(Path.Combine(_root[_relative], "RETENTION")), Is.False);
        Assert.That(await CountAsync(setting), Is.EqualTo((0, 1L)));
        Assert.That(await CountAsync(), Is.EqualTo((1, 0L)));

        async Task<(int Visible, long Hidden)> CountAsync(params string[] settings)
        {
            using IHost host = Build(services => services.AddTimeSeriesDatabase(o => o.DataDirectory = _relative), settings);
            await host.StartAsync();
            var db = host.Services.GetRequiredService<TimeSeriesDatabase>();
            await db.CompactAsync();
            return ((await db.QueryAsync("count_over_time(old[30d])")).Series.Count, db.ReadRetentionGrace().Samples);
        }
    }

    [Test]
    public async Task Configure_AfterAddTimeSeriesDatabase_GivesAnotherDirectory()
    {
        using IHost host = Build(services => services
            .AddTimeSeriesDatabase(o => o.DataDirectory = _root["production"])
            .Configure<TimeSeriesDatabaseOptions>(o => o.DataDirectory = _root["test"]));
        await host.StartAsync();
        Assert.That(Directory.GetDirectories(_root.Path), Is.EqualTo(new[] { _root["test"] }));
    }

    [TestCase("", "", false)]
    [TestCase("", "wal", false)]
    [TestCase("wal", "", true)]
    [TestCase("wal", "wal", true)]
    [TestCase("other", "", true)]
    [TestCase("other", "wal", false)]
    public void DataDirectory_Relative_IsUnderTheContentRootUnlessItExistedBefore(string inWorking, string inRoot, bool usesWorking)
    {
        try
        {
            _ = inWorking.Length > 0 ? Directory.CreateDirectory(Path.Combine(_relative, inWorking)) : null;
            _ = inRoot.Length > 0 ? Directory.CreateDirectory(Path.Combine(_root[_relative], inRoot)) : null;
            using IHost host = Build(services => services.AddTimeSeriesDatabase(o => o.DataDirectory = _relative));
            string actual = host.Services.GetRequiredService<TimeSeriesDatabase>().Options.DataDirectory;
            Assert.That(actual, Is.EqualTo(usesWorking ? Path.GetFullPath(_relative) : _root[_relative]));
        }
        finally
        {
            if (inWorking.Length > 0)
            {
                Directory.Delete(_relative, recursive: true);
            }
        }
    }

    private IHost Build(Action<IServiceCollection> add, params string[] settings)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { ContentRootPath = _root.Path });
        foreach (string[] pair in settings.Select(setting => setting.Split('=', 2)))
        {
            builder.Configuration[pair[0]] = pair[1];
        }

        add(builder.Services.AddSingleton<ILoggerFactory>(_logs));
        return builder.Build();
    }

    private sealed class EverySetting : ISettingReader
    {
        public bool IsSet(Setting setting) => true;

        public T Get<T>(Setting<T> setting) => setting.Default;

        public IReadOnlyList<T> GetAll<T>(Setting<T> setting) => [];
    }
}
