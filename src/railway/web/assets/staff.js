// Adds the camera to the conductor's page, and checks tickets without reloading it. Pictures are decoded here, and never leave the phone.
(() => {
  const SCAN_INTERVAL_MS = 120;
  const FRAME_PIXELS_MAX = 960;
  const TIMEOUT_MS = 20_000;

  const [form, verdict, video, button] = ['check', 'verdict', 'camera', 'scan'].map((id) =>
    document.getElementById(id),
  );
  const canvas = document.createElement('canvas').getContext('2d', { willReadFrequently: true });
  const show = (template) =>
    verdict.replaceChildren(document.getElementById(template).content.cloneNode(true));
  let idleLabel = button.textContent;
  let timer;
  /** Counts the scans and checks, so that a late response is never shown as the verdict on a later ticket. */
  let turn = 0;

  function stopCamera() {
    clearTimeout(timer);
    for (const track of video.srcObject?.getTracks() ?? []) track.stop();
    video.srcObject = null;
    video.hidden = true;
    button.textContent = idleLabel;
  }

  async function startCamera() {
    const own = ++turn;
    verdict.replaceChildren();
    try {
      const stream = await navigator.mediaDevices.getUserMedia({
        video: { facingMode: 'environment', width: 1280 },
      });
      if (own !== turn) {
        for (const track of stream.getTracks()) track.stop();
        return;
      }
      video.srcObject = stream;
      video.hidden = false;
      button.textContent = button.dataset.stop;
      video.scrollIntoView({ block: 'nearest' });
      await video.play();
      scan();
    } catch (error) {
      if (own !== turn || (error.name === 'AbortError' && video.hidden)) return;
      stopCamera();
      show('no-camera');
    }
  }

  /** Decodes the square in the middle of the picture, which is the part that the page shows. */
  function decodeFrame() {
    const { videoWidth: width, videoHeight: height } = video;
    const side = Math.min(width, height);
    const size = Math.min(side, FRAME_PIXELS_MAX);
    if (size === 0) return undefined;
    Object.assign(canvas.canvas, { width: size, height: size });
    canvas.drawImage(video, (width - side) / 2, (height - side) / 2, side, side, 0, 0, size, size);
    return jsQR(canvas.getImageData(0, 0, size, size).data, size, size)?.data.trim();
  }

  function scan() {
    timer = setTimeout(scan, SCAN_INTERVAL_MS);
    const code = decodeFrame();
    if (code) check(code);
  }

  /** The camera stops until the conductor asks for the next ticket, because it would otherwise check the same ticket twice. */
  async function check(code) {
    const own = ++turn;
    idleLabel = button.dataset.next;
    stopCamera();
    show('waiting');
    const result = await verdictOn(code).catch(() => undefined);
    if (own !== turn) return;
    if (result) verdict.replaceChildren(result);
    else show('unreachable');
    verdict.scrollIntoView({ block: 'nearest' });
    navigator.vibrate?.(result?.matches('.accept') ? 60 : [200, 100, 200]);
  }

  async function verdictOn(code) {
    const response = await fetch(form.action, {
      method: 'POST',
      body: new URLSearchParams({ code }),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    if (response.redirected) location.assign(response.url); // The session has ended.
    const page = new DOMParser().parseFromString(await response.text(), 'text/html');
    const [found, problem] = ['#verdict > .verdict', '.problem'].map((each) => page.querySelector(each));
    if (found || !problem) return found;
    // An error page has no verdict, but it names the cause.
    const unknown = document.getElementById('unreachable').content.firstElementChild.cloneNode(true);
    unknown.querySelector('.notice').replaceWith(problem);
    return unknown;
  }

  form.addEventListener('submit', (event) => {
    event.preventDefault();
    const code = form.elements.code.value.trim();
    form.reset();
    if (code) check(code);
  });
  // A handheld scanner types the barcode, so the field takes the focus back from a button or a link that was pressed.
  document.addEventListener('keydown', ({ key, ctrlKey, metaKey, altKey }) => {
    if (/^\S$/.test(key) && !ctrlKey && !metaKey && !altKey) form.elements.code.focus();
  });
  button.addEventListener('click', () => (video.hidden ? startCamera() : stopCamera()));
  document.addEventListener('visibilitychange', () => document.hidden && stopCamera());
  button.hidden = false;
})();
