using System.Diagnostics;
using Tsdb.Testing.Files;
using Tsdb.Testing.S3;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>The tool runs in a separate process, because the SDK reads its environment and configuration files once per process.</summary>
public sealed class S3CredentialsTests
{
    private const string Region = "fr-par";
    private const string Keys = $"aws_access_key_id = {S3Server.AccessKey}\naws_secret_access_key = {S3Server.SecretKey}";
    private const string Source = $"[profile source]\naws_access_key_id = {SecurityTokenService.SourceAccessKey}\naws_secret_access_key = x";
    private const string Listed = "No backups found at s3://backups"; // the bucket is empty, so a successful listing ends with this message

    private TemporaryDirectory _directory = null!;
    private S3Server _server = null!;

    [SetUp]
    public void Start()
    {
        _directory = new TemporaryDirectory();
        _server = new S3Server { Region = Region };
        File.WriteAllText(_directory["token"], SecurityTokenService.WebIdentityToken);
    }

    [TearDown]
    public void Stop()
    {
        _server.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task List_DefaultProfileWithOnlyRegion_SignsForThatRegion()
    {
        string output = await ListAsync(
            $"[default]\nregion = {Region}", [], ("AWS_ACCESS_KEY_ID", S3Server.AccessKey), ("AWS_SECRET_ACCESS_KEY", S3Server.SecretKey));
        Assert.That(output, Does.Contain(Listed));
    }

    [Test]
    public async Task List_NamedProfileWithRoleAndEndpoint_AssumesTheRole()
    {
        string config = $"[profile store]\nregion = {Region}\nendpoint_url = {_server.Address}\nrole_arn = {SecurityTokenService.Role}\n"
            + $"source_profile = source\n{Source}";
        Assert.That(await ListAsync(config, ["--profile", "store"], ("AWS_ENDPOINT_URL_S3", null)), Does.Contain(Listed));
        Assert.That(_server.Sts.Actions, Is.EqualTo((string[])["AssumeRole"]));
    }

    [Test]
    public async Task List_WebIdentityInTheEnvironment_AssumesTheRole()
    {
        string output = await ListAsync(
            "", ["--region", Region], ("AWS_ROLE_ARN", SecurityTokenService.Role), ("AWS_WEB_IDENTITY_TOKEN_FILE", _directory["token"]));
        Assert.That(output, Does.Contain(Listed));
        Assert.That(_server.Sts.Actions, Is.EqualTo((string[])["AssumeRoleWithWebIdentity"]));
    }

    [TestCase($"[profile store]\nrole_arn = {SecurityTokenService.Role}-other\nsource_profile = source\n{Source}", "Not authorized to assume the role")]
    [TestCase($"[profile other]\n{Keys}", "profile store was not found")]
    [TestCase("[profile store]\nsso_start_url = http://127.0.0.1:1\nsso_region = x\nsso_account_id = 1\nsso_role_name = r", "credential_process")]
    public async Task List_UnusableProfile_ReportsCause(string config, string cause) =>
        Assert.That(await ListAsync(config, ["--profile", "store"]), Does.Contain(cause).And.Not.Contain("Unhandled exception"));

    private async Task<string> ListAsync(string config, string[] options, params (string Name, string? Value)[] variables)
    {
        await File.WriteAllTextAsync(_directory["config"], config + "\n");
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "tsdb.dll"), "backups", $"s3://{S3Server.Bucket}", .. options])
        {
            RedirectStandardError = true,
        };
        foreach (string inherited in start.Environment.Keys.Where(IsAwsOrProxy).ToArray())
        {
            start.Environment.Remove(inherited);
        }

        // The proxy keeps requests on localhost even if the SDK ignores the configured endpoints.
        string address = _server.Address.AbsoluteUri;
        (string, string?)[] isolation =
        [
            ("AWS_EC2_METADATA_DISABLED", "true"), ("AWS_ENDPOINT_URL_S3", address), ("AWS_ENDPOINT_URL_STS", address), ("HTTPS_PROXY", address),
            ("AWS_CONFIG_FILE", _directory["config"]), ("AWS_SHARED_CREDENTIALS_FILE", _directory["credentials"]), ("HOME", _directory.Path),
        ];
        foreach ((string name, string? value) in isolation.Concat(variables))
        {
            start.Environment[name] = value;
        }

        using Process tool = Process.Start(start)!;
        string output = await tool.StandardError.ReadToEndAsync();
        await tool.WaitForExitAsync();
        return string.Join(' ', output.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)); // the console wraps lines
    }

    private static bool IsAwsOrProxy(string variable) =>
        variable.StartsWith("AWS_", StringComparison.Ordinal) || variable.EndsWith("_PROXY", StringComparison.OrdinalIgnoreCase);
}
