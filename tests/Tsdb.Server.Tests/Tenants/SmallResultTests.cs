using Microsoft.Extensions.Time.Testing;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Query;

namespace Tsdb.Server.Tests.Tenants;

public sealed class SmallResultTests
{
    [Test]
    public void CheckSmallResult_TenantIsFull_AdmitsAHundredSamplesPerSecond()
    {
        var time = new FakeTimeProvider();
        var tenant = new Tenant("a", queueLength: 1, new QueryMemory(1 << 20), time);
        tenant.Limit(new Dictionary<TenantLimit, long> { [TenantLimit.Bytes] = 0 });
        int Admitted() => Enumerable.Range(0, 50).Count(_ => tenant.CheckSmallResult(100) is null);

        int burst = Admitted();
        time.Advance(TimeSpan.FromSeconds(2));

        Assert.That((burst, Admitted()), Is.EqualTo((10, 2)));
        Assert.That(tenant.CheckWriteLimits()?.Message, Does.Contain("limit bytes"));
    }
}
