using Tsdb.Storage.Files;

namespace Tsdb.Storage.Tests.Files;

public sealed class OpenSslTests
{
    [TestCase("https://tsdb.example:9201", true, true)]
    [TestCase("--to=HTTPS://tsdb.example", true, true)]
    [TestCase("s3://bucket/folder", true, true)]
    [TestCase("http://127.0.0.1:9201", true, false)]
    [TestCase("/mnt/backups", true, false)]
    [TestCase("https://tsdb.example:9201", false, false)]
    public void WhyNot_TlsAddressWithoutOpenSsl_NamesThePackage(string address, bool isMissing, bool isRejected) =>
        Assert.That(OpenSsl.WhyNot(address, isMissing), isRejected ? Does.StartWith(address).And.Contain("libssl3") : Is.Null);
}
