using Tsdb.Embedded.Configuration;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Tests.Configuration;

public sealed class ListenAddressTests
{
    [TestCase("http://127.0.0.1:9201", true)]
    [TestCase("http://localhost:9201", true)]
    [TestCase("http://[::1]:9201", true)]
    [TestCase("http://unix:/tmp/tsdb.sock", true)]
    [TestCase("https://127.0.0.1:9201", true)]
    [TestCase("127.0.0.1:9201", true)]
    [TestCase("http://0.0.0.0:9201", false)]
    [TestCase("*:9201", false)]
    [TestCase("http://*:9201", false)]
    [TestCase("http://[::]:9201/", false)]
    [TestCase("http://192.168.1.5:80", false)]
    public void TryParse_ValidAddress_DetectsLoopback(string text, bool isLoopback)
    {
        Assert.That(ListenAddress.TryParse(text, out ListenAddress? address), Is.True);
        Assert.That(address!.IsLoopback, Is.EqualTo(isLoopback));
    }

    [TestCase("")]
    [TestCase("9201")]
    [TestCase(":9201")]
    [TestCase("localhost")]
    [TestCase("http://example.org:9201")]
    [TestCase("http://127.0.0.1:9201/path")]
    [TestCase("http://user@127.0.0.1:9201")]
    [TestCase("http://127.0.0.1:99999")]
    [TestCase("http://unix:relative.sock")]
    public void TryParse_InvalidAddress_ReturnsFalse(string text) => Assert.That(ListenAddress.TryParse(text, out _), Is.False);

    [TestCase("127.0.0.1:4317", "http://127.0.0.1:4318")]
    [TestCase("https://*:4317", "https://[::]:4318")]
    [TestCase("localhost:4317", "http://localhost:4318")]
    [TestCase("http://127.0.0.1:0", "http://127.0.0.1:0")]
    [TestCase("http://127.0.0.1:65535", null)]
    [TestCase("http://unix:/tmp/tsdb.sock", null)]
    public void Next_Address_IncrementsPort(string text, string? next)
    {
        Assert.That(ListenAddress.TryParse(text, out ListenAddress? address), Is.True);
        Assert.That(address!.Next()?.Text, Is.EqualTo(next));
    }

    [Test]
    public void Options_NonLoopbackWithoutAllowAnonymous_ErrorNamesFlag() => Assert.That(
        () => SettingTests.Read(("Listen", "http://0.0.0.0:9201")),
        Throws.TypeOf<SettingException>().With.Message.Contains("http://0.0.0.0:9201").And.Message.Contains("--allow-anonymous"));

    [Test]
    public void Options_NonLoopbackWithAllowAnonymous_IsAccepted() => Assert.That(
        SettingTests.Read(("Listen", "http://0.0.0.0:9201"), ("AllowAnonymous", "true")).Listen[0].IsLoopback, Is.False);
}
