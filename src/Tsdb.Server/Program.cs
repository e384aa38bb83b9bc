using Tsdb.Server;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;

ProcessSetup.Apply();
if (StartupFailure.OfProcess() is { } failure)
{
    await Console.Error.WriteLineAsync(failure);
    return 1;
}

return OperatingSystem.IsWindows() ? await WindowsService.RunAsync(ServeAsync) : await ServeAsync(SystemdService.Find());

Task<int> ServeAsync(Action<IServiceCollection>? adjust) => new CommandLine(Environment.GetEnvironmentVariables()) { Program = ProgramName.Find() }
    .RunAsync(args, (options, file) => ServerApplication.RunAsync(options, file, adjust), Console.Error);
