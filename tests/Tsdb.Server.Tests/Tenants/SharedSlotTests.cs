using Microsoft.Extensions.Time.Testing;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Model.Errors;
using Tsdb.Query;
using Tsdb.Server.Tests.Queries;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Tenants;

/// <summary>Busy tenants leave query slots and query memory to a quiet one.</summary>
public sealed class SharedSlotTests
{
    private readonly FakeTimeProvider _time = new();

    [TestCase(false, 1)]
    [TestCase(false, 2)]
    [TestCase(true, 2)]
    public async Task Run_OthersHoldAllSlotsAndFillTheQueue_QuietTenantRuns(bool isPart, int busyTenants)
    {
        using var harness = new QueryHarness(_time);
        using QueryGate gate = harness.Gate(concurrency: 2, queue: 2);
        using var release = new ManualResetEventSlim();
        Tenant[] busy = [.. Enumerable.Range(0, busyTenants).Select(i => new Tenant($"busy{i}", 2, harness.Memory, _time))];
        Task[] backlog = [.. Enumerable.Range(0, 4).Select(i => RunAsync(busy[i % busyTenants], () => release.Wait()))];
        var quiet = new Tenant("quiet", 2, harness.Memory, _time);
        try
        {
            await Task.WhenAll(RunAsync(quiet, () => { }), RunAsync(quiet, () => { })).WaitAsync(Eventually.MaxWait);
            Assert.That(harness.Active.List().Count(query => query.State == QueryState.Waiting), Is.GreaterThanOrEqualTo(2));
        }
        finally
        {
            release.Set();
            await Task.WhenAll(backlog);
        }

        Task RunAsync(Tenant tenant, Action work)
        {
            var description = new QueryDescription("q") { Tenant = tenant };
            return isPart ? gate.RunPartAsync(description, Evaluate, sendPage: null, default)
                : gate.RunAsync(description, Evaluate, (_, _) => Task.CompletedTask, timeout: null, default);

            bool Evaluate(RunningQuery query)
            {
                work();
                return true;
            }
        }
    }

    [Test]
    public void QueryMemory_TwoTenantsTakeAllTheyCan_ThirdStillGetsSome()
    {
        var all = new QueryMemory(64 << 20);
        MemoryAccount[] accounts = [Open("a"), Open("b"), Open("c")];

        Assert.That(accounts.Select(TakeAll), Is.EqualTo([32, 16, 8]));
        Array.ForEach(accounts, account => account.Dispose());
        Assert.That(all.HeldBytes, Is.Zero);

        MemoryAccount Open(string name)
        {
            var tenant = new Tenant(name, 0, all, _time);
            tenant.Limit(new Dictionary<TenantLimit, long> { [TenantLimit.QueryBytes] = all.MaxBytes / 2 });
            return tenant.QueryMemory!.Open(long.MaxValue);
        }

        static long TakeAll(MemoryAccount account)
        {
            try
            {
                while (true)
                {
                    account.Take(1 << 20);
                }
            }
            catch (Exception error) when (error is UnavailableException or LimitExceededException)
            {
                return account.HeldBytes >> 20;
            }
        }
    }
}
