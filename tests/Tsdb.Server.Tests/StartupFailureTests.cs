using System.Net.Sockets;
using Tsdb.Model.Errors;
using Tsdb.Server.Tests.Configuration;

namespace Tsdb.Server.Tests;

/// <summary>Failures that need privileges to provoke, wrapped as Kestrel and the engine wrap them.</summary>
public sealed class StartupFailureTests
{
    [Test]
    public void PrivilegedPortOnLocalhost_IsNamed()
    {
        var error = new IOException("Failed to bind.", new AggregateException(new SocketException((int)SocketError.AccessDenied)));
        Assert.That(StartupFailure.Of(error, SettingTests.Read(("Listen", "localhost:80"))), Does.Contain("CAP_NET_BIND_SERVICE"));
    }

    [TestCase(5, "Input/output error", "cannot start: Input/output error")]
    [TestCase(24, "Too many open files", "ulimit -n")]
    public void FileError_DoesNotBlameTheListener(int errno, string message, string expected) =>
        Assert.That(StartupFailure.Of(new IOException(message, errno), SettingTests.Read()), Does.Contain(expected).And.Not.Contain("--listen"));

    [Test]
    public void ReadOnlyVolume_DoesNotBlameLocking()
    {
        var error = new DataFolderException("/volume", "It cannot be locked.", new IOException("Read-only file system", 30));
        Assert.That(StartupFailure.OfDatabase(error, "/volume"), Does.Contain("Read-only").And.Not.Contain("locked"));
    }
}
