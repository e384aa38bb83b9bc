using Tsdb.Storage.Files;

namespace Tsdb.Storage.Tests.Files;

/// <summary>Tests only the fallback logic. The system calls are stubbed, because they require macOS.</summary>
public sealed class MacSyncTests
{
    private const int NotSupported = 45;
    private const int DeviceError = 5;

    // The results of F_FULLFSYNC, F_BARRIERFSYNC and fsync, followed by the expected calls and result.
    [TestCase(0, 0, 0, "51", 0)]
    [TestCase(NotSupported, 0, 0, "51 85", 0)]
    [TestCase(NotSupported, 25, 0, "51 85 fsync", 0)]
    [TestCase(22, 22, DeviceError, "51 85 fsync", DeviceError)]
    [TestCase(DeviceError, 0, 0, "51", DeviceError)]
    [TestCase(NotSupported, DeviceError, 0, "51 85", DeviceError)]
    public void Run_AnyVolume_UsesStrongestSupportedSync(int full, int barrier, int plain, string calls, int outcome)
    {
        var made = new List<string>();
        int error = MacSync.Run(
            command =>
            {
                made.Add($"{command}");
                return command == MacSync.FullSync ? full : barrier;
            },
            () =>
            {
                made.Add("fsync");
                return plain;
            });

        Assert.That(string.Join(' ', made), Is.EqualTo(calls));
        Assert.That(error, Is.EqualTo(outcome));
    }
}
