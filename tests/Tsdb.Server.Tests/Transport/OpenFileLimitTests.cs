using Tsdb.AspNetCore.Transport;

namespace Tsdb.Server.Tests.Transport;

public sealed class OpenFileLimitTests
{
    [TestCase(null, 10_000, ExpectedResult = 10_000)]
    [TestCase(1_048_576, 10_000, ExpectedResult = 10_000)]
    [TestCase(4_096, 10_000, ExpectedResult = 3_072)]
    [TestCase(1_024, 10_000, ExpectedResult = 512)]
    [TestCase(1_024, 100, ExpectedResult = 100)]
    [TestCase(600, 10_000, ExpectedResult = 300)]
    public long ConnectionsOf_FileLimit_ReservesDescriptorsForOtherUses(long? files, long wanted) => OpenFileLimit.ConnectionsOf(files, wanted);

    [Test]
    public void Read_OnThisSystem_IsAtLeast256() => Assert.That(OpenFileLimit.Read() ?? 1_024, Is.GreaterThanOrEqualTo(256));
}
