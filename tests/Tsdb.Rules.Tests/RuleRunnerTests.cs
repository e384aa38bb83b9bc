using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tsdb.Embedded;
using Tsdb.Rules.Tests.Scheduling;
using Tsdb.Testing.Files;

namespace Tsdb.Rules.Tests;

public sealed class RuleRunnerTests
{
    private static readonly RuleGroups Groups = RuleGroups.Parse("groups: [{name: library, interval: 20ms, rules: [{alert: A, expr: 1}]}]");

    [Test]
    public async Task RunRules_FiringAlert_IsListedMeasuredAndResolvedByReplace()
    {
        var sink = new Sink();
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync("/data", new() { FileSystem = new InMemoryFileSystem() });
        await using RuleRunner rules = db.RunRules(Groups, new RuleRunnerOptions { AlertSink = sink });
        await RuleHarness.UntilAsync(() => rules.Alerts is [{ State: AlertState.Firing }]);

        var measured = new List<string>();
        using var listener = new MeterListener { InstrumentPublished = (instrument, self) => self.EnableMeasurementEvents(instrument) };
        listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) =>
        {
            lock (measured)
            {
                measured.Add($"{instrument.Name} {(tags.IsEmpty ? "" : tags[0].Value)} {value}");
            }
        });
        listener.Start();
        listener.RecordObservableInstruments();
        lock (measured)
        {
            Assert.That(measured, Has.Member("prometheus_rule_group_rules rules;library 1"));
        }

        rules.Replace(RuleGroups.Parse(""));
        await RuleHarness.UntilAsync(() => sink.Last is { IsResolved: true });
    }

    [Test]
    public async Task AddTimeSeriesRules_HostStarts_SendsToTheContainersSink()
    {
        var sink = new Sink();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services
            .AddSingleton<IAlertSink>(sink)
            .AddTimeSeriesDatabase(options => (options.DataDirectory, options.FileSystem) = ("/data", new InMemoryFileSystem()))
            .AddTimeSeriesRules(Groups);
        using IHost host = builder.Build();
        await host.StartAsync();
        await RuleHarness.UntilAsync(() => sink.Last is { IsResolved: false });
        await host.StopAsync();
    }

    [Test]
    public async Task AddTimeSeriesRules_DatabaseOpensLate_StartsThen()
    {
        (Sink sink, InMemoryFileSystem files) = (new(), new());
        await using TimeSeriesDatabase owner = await TimeSeriesDatabase.OpenAsync("/data", new() { FileSystem = files });
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services
            .AddSingleton<IAlertSink>(sink)
            .AddTimeSeriesDatabase(options => (options.DataDirectory, options.FileSystem, options.RetryOpen) = ("/data", files, true))
            .AddTimeSeriesRules(Groups);
        using IHost host = builder.Build();
        await host.StartAsync();
        await owner.DisposeAsync();
        await RuleHarness.UntilAsync(() => sink.Last is { IsResolved: false });
        await host.StopAsync();
    }

    private sealed class Sink : IAlertSink
    {
        public AlertNotification? Last { get; private set; }

        public ValueTask SendAsync(IReadOnlyList<AlertNotification> alerts, CancellationToken cancellationToken)
        {
            Last = alerts[^1];
            return default;
        }
    }
}
